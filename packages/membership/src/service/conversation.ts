import type { Channel } from "@concordat/protocol";
import { STATEMENTS_MAX } from "../limits.js";
import { MembershipError } from "../membership-error.js";
import { decodeMessage, encodeMessage, type Message } from "./message.js";

/**
 * A connection between two nodes that may not have pinned each other's certificates. This interface matches `Meeting`
 * in `@concordat/protocol/tls`.
 */
export interface Meeting extends Channel {
  /** The DER certificate with which the peer authenticated. */
  readonly peerCertificate: Uint8Array;
  /** False if the peer's certificate is not valid yet according to this node's clock. */
  readonly isPeerValidNow: boolean;
  /** Returns 32 bytes of keying material that only the two ends of this connection know. */
  exportKey(label: string): Uint8Array;
}

/** The maximum size of the statements in one frame. */
const BATCH_BYTES_MAX = 256 * 1024;

export const sendMessage = (meeting: Meeting, message: Message): Promise<void> =>
  meeting.send([encodeMessage(message)]);

/** Returns the next message, or `undefined` once the connection has closed. */
export const receiveMessage = async (meeting: Meeting): Promise<Message | undefined> => {
  const payload = await meeting.receive();
  return payload && decodeMessage(payload);
};

export const sendStatements = async (meeting: Meeting, statements: readonly Uint8Array[]): Promise<void> => {
  let batch: Uint8Array[] = [];
  let bytes = 0;
  for (const statement of statements) {
    if (bytes + statement.length > BATCH_BYTES_MAX) {
      await sendMessage(meeting, { kind: "statements", statements: batch, isLast: false });
      [batch, bytes] = [[], 0];
    }
    batch.push(statement);
    bytes += statement.length;
  }
  await sendMessage(meeting, { kind: "statements", statements: batch, isLast: true });
};

export const receiveStatements = async (meeting: Meeting): Promise<readonly Uint8Array[]> => {
  const all: Uint8Array[] = [];
  for (;;) {
    const message = await receiveMessage(meeting);
    if (message?.kind !== "statements") throw unexpected(message);
    all.push(...message.statements);
    if (all.length > 2 * STATEMENTS_MAX)
      throw new MembershipError(
        "message_malformed",
        "The other node sent more membership statements than are allowed.",
      );
    if (message.isLast) return all;
  }
};

export const unexpected = (message: Message | undefined): MembershipError =>
  message === undefined
    ? new MembershipError(
        "connection_ended",
        "The other node closed the connection before the exchange was complete. Try again.",
      )
    : new MembershipError("message_malformed", `The other node sent an unexpected "${message.kind}" message.`);
