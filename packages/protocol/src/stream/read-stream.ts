import { sameBytes, UUID_BYTES } from "@concordat/crdt";
import type { Conversation } from "../channel/conversation.js";
import type { Begin, Chunk, Cursor, End, Hello, ServerNames } from "../messages/message.js";
import { ProtocolError } from "../protocol-error.js";
import { ENTRY_UUID_OFFSET } from "../record/entry-record.js";
import type { PackedRecords } from "../record/packed-records.js";
import { comparePlaces, type FeedPlace, placeOfCursor } from "./feed-place.js";
import { RecordsDigest, type StreamHashes } from "./records-digest.js";

/** The conversation to read a stream from, with the supplier's `Hello` and the stream's `Begin`. */
export interface StreamSource {
  readonly conversation: Conversation<"consumer">;
  readonly supplier: Hello;
  readonly begin: Pick<Begin, "head">;
  readonly hashes: StreamHashes;
  /**
   * Receives each `ServerNames` message before the chunk that needs it. If this callback is omitted, a `ServerNames`
   * message is an error.
   */
  readonly onServerNames?: ((message: ServerNames) => void) | undefined;
}

/** One step of a stream. `end` is set together with the last chunk. */
export interface StreamStep {
  readonly chunk: Chunk | undefined;
  readonly end: End | undefined;
  /** Whether the last entry of this chunk continues in the next chunk. */
  readonly isParted: boolean;
}

/**
 * Yields the chunks of a stream. The last chunk comes with its verified `End`, so that one transaction can both apply
 * the chunk and advance the version vector.
 *
 * @throws ProtocolError `connection_lost`, `unexpected_message` or `stream_digest`. Throws `shape` for a cursor that
 * belongs to another server or would make later pulls skip entries.
 */
export async function* readStream(source: StreamSource): AsyncGenerator<StreamStep> {
  const { conversation, supplier, begin, hashes } = source;
  const digest = new RecordsDigest(hashes, conversation.negotiate?.(supplier) ?? supplier);
  let reached: FeedPlace = { sequence: 0, scanned: undefined };
  let pending: Chunk | undefined;
  for (;;) {
    let message: Chunk | End;
    try {
      message = await nextOf(source);
    } catch (error) {
      if (pending && isEndWithheld(error)) yield { chunk: pending, end: undefined, isParted: false };
      throw error;
    }
    if (message.cursor.server !== supplier.serverUuid) throw badCursor(message.cursor, "belongs to a different server");
    if (message.type === "end") {
      checkEnd(message, begin, digest);
      yield { chunk: pending, end: message, isParted: false };
      return;
    }
    const place = placeOfCursor(message.cursor);
    if (place.sequence > begin.head) throw badCursor(message.cursor, "is beyond the end of its stream");
    if (comparePlaces(place, reached) <= 0)
      throw badCursor(message.cursor, "does not advance beyond the previous cursor");
    reached = place;
    digest.add(message.records);
    if (pending) yield { chunk: pending, end: undefined, isParted: isContinued(pending.records, message.records) };
    pending = message;
  }
}

/** Returns whether the supplier has sent everything except `End`, so that its last chunk is complete. */
const isEndWithheld = (error: unknown): boolean =>
  error instanceof ProtocolError && error.code === "peer_error" && Object(error.cause).code === "left_out";

/** Returns whether the first record of `next` belongs to the same entry as the last record of `records`. */
const isContinued = (records: PackedRecords, next: PackedRecords): boolean => {
  if (records.length === 0 || next.length === 0) return false;
  const last = records.startOf(records.length - 1) + ENTRY_UUID_OFFSET;
  const first = ENTRY_UUID_OFFSET;
  return sameBytes(records.bytes.subarray(last, last + UUID_BYTES), next.bytes.subarray(first, first + UUID_BYTES));
};

const nextOf = async ({ conversation, onServerNames }: StreamSource): Promise<Chunk | End> => {
  let message = await conversation.receive();
  for (; onServerNames && message?.type === "server-names"; message = await conversation.receive())
    onServerNames(message);
  if (message === undefined) {
    throw new ProtocolError("connection_lost", "The partner closed the connection in the middle of a stream.", {
      blame: "network",
    });
  }
  if (message.type === "chunk" || message.type === "end") return message;
  throw new ProtocolError(
    "unexpected_message",
    `The partner sent an unexpected ${message.type} message in the middle of a stream.`,
    {
      blame: "peer",
    },
  );
};

const checkEnd = (end: End, begin: StreamSource["begin"], digest: RecordsDigest): void => {
  if (end.count !== digest.count) throw badEnd(`announces ${end.count} records, but ${digest.count} were received`);
  if (!sameBytes(end.digest, digest.digest())) throw badEnd("has a digest that does not match the received records");
  if (end.cursor.sequence !== begin.head || end.cursor.scan !== undefined)
    throw badEnd(`has a cursor that is not at the head of the stream (sequence ${begin.head})`);
};

const badEnd = (problem: string): ProtocolError =>
  new ProtocolError("stream_digest", `The stream's end message ${problem}. The rest of the stream was not applied.`, {
    blame: "peer",
    retryable: true,
  });

const badCursor = ({ server, sequence }: Cursor, problem: string): ProtocolError =>
  new ProtocolError("shape", `The partner sent a cursor (sequence ${sequence} of server ${server}) that ${problem}.`, {
    blame: "peer",
  });
