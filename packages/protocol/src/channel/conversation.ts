import { expectKnownOptions } from "@concordat/storage/internal";
import { DEFLATE_FEATURE, PROGRESS_FEATURE, type ProtocolLimits, serversMaxFor } from "../limits.js";
import { decodeMessage } from "../messages/decode-message.js";
import { encodeMessage } from "../messages/encode-message.js";
import type { MessageLimits } from "../messages/field.js";
import type { Chunk, ErrorMessage, Hello, Message, Reply, Request } from "../messages/message.js";
import { ERROR_CODE_BYTES_MAX } from "../messages/message-bounds.js";
import { ProtocolError, type ProtocolErrorCode } from "../protocol-error.js";
import type { Channel, Traffic } from "./channel.js";
import { negotiateFeatures } from "./negotiate-features.js";

/** A node's role in a conversation. The consumer sends requests, and the supplier replies. */
export type Role = "consumer" | "supplier";

interface RoleMessages {
  readonly consumer: { readonly sends: Request; readonly receives: Reply };
  readonly supplier: { readonly sends: Reply; readonly receives: Request };
}

/** The limits of a conversation. `serversMax` is raised after `Hello` if both sides support larger version vectors. */
type ConversationLimits = MessageLimits & Pick<ProtocolLimits, "partedServersMax">;

/** Exchanges typed messages over a channel. Only one `send` and one `receive` may be pending at a time. */
export interface Conversation<R extends Role> {
  readonly role: R;
  /** The partner's origin, as configured. */
  readonly partner: string;
  readonly peerCertificate: Channel["peerCertificate"];
  readonly traffic: Traffic;

  /**
   * Sends a message, and resolves when the channel can accept the next one. Rejects with the errors of `encodeMessage`
   * and `Channel.send`, or with `peer_error` if the partner sent an `ErrorMessage` before it closed the connection.
   */
  send(message: Hello | RoleMessages[R]["sends"] | ErrorMessage): Promise<void>;

  /**
   * Returns the next message, or `undefined` after a clean close.
   *
   * Rejects with the errors of `decodeMessage` and `Channel.receive`. If the partner sends an `ErrorMessage`, rejects
   * with `peer_error` and sets that message as the `cause`. An invalid message is reported to the partner and closes
   * the conversation.
   *
   * @param options.idle Set this if no reply is outstanding, to apply the idle timeout instead of the frame timeout.
   */
  receive(options?: { readonly idle?: boolean }): Promise<RoleMessages[R]["receives"] | undefined>;

  receiveHello(): Promise<Hello | undefined>;

  /**
   * Returns the partner's `Hello` without the features that need both sides, but that this side has not announced. Pass
   * the result to `hasFeature`, `RecordsDigest` and `RememberedRuv`. `openConversation` always provides this method.
   */
  negotiate?(partner: Hello): Hello;

  /** Releases the memory of a chunk's records, so that a later message can overwrite it. */
  release(chunk: Chunk): void;

  /**
   * Closes the conversation, and sends `reason` to the partner unless the connection itself has failed or another
   * message is still being sent. Never rejects.
   */
  close(reason?: Error): Promise<void>;
}

/**
 * Opens a `concordat/1` conversation over `channel`. Messages are read only when `receive` is called.
 *
 * @example
 * ```ts
 * import { channelPair, DEFAULT_LIMITS, openConversation } from "@concordat/protocol";
 *
 * const [near, far] = channelPair();
 * const consumer = openConversation(near, { role: "consumer", limits: DEFAULT_LIMITS });
 * const supplier = openConversation(far, { role: "supplier", limits: DEFAULT_LIMITS });
 * await consumer.send({ type: "ping" });
 * console.log(await supplier.receive()); // { type: 'ping' }
 * ```
 */
export const openConversation = <R extends Role>(
  channel: Channel,
  options: { readonly role: R; readonly limits: ConversationLimits },
): Required<Conversation<R>> => {
  expectKnownOptions(options, { role: true, limits: true });
  return new ChannelConversation(channel, options.role, options.limits);
};

class ChannelConversation<R extends Role> implements Conversation<R> {
  readonly role: R;
  readonly #channel: Channel;
  #limits: ConversationLimits;
  #isSending = false;
  /** Whether a receive is pending. It stays `true` after a receive has failed. */
  #isReceiving = false;
  /** The features that this side has announced, once it has sent its `Hello`. */
  #features: readonly string[] | undefined;
  #partnerFeatures: readonly string[] = [];

  constructor(channel: Channel, role: R, limits: ConversationLimits) {
    this.#channel = channel;
    this.role = role;
    this.#limits = limits;
  }

  get partner(): string {
    return this.#channel.partner;
  }

  get peerCertificate(): Channel["peerCertificate"] {
    return this.#channel.peerCertificate;
  }

  get traffic(): Traffic {
    return this.#channel.traffic;
  }

  async send(message: Message): Promise<void> {
    const sent = message.type === "hello" ? this.#announcing(message) : message;
    const parts = encodeMessage(sent);
    this.#isSending = true;
    try {
      const sending = this.#channel.send(parts);
      // Flush now, because the partner is waiting for `End` and other work in this event loop tick may be slow.
      if (message.type === "end") this.#channel.flush?.();
      await sending;
      if (message.type === "hello") this.#applyFeatures();
    } catch (error) {
      if (error instanceof ProtocolError && error.code === "connection_lost") await this.#throwLastError();
      throw error;
    } finally {
      this.#isSending = false;
    }
  }

  /**
   * Discards the remaining messages. If the partner sent an error before it closed the connection, throws that error.
   */
  async #throwLastError(): Promise<void> {
    while (!this.#isReceiving && (await this.#next()) !== undefined);
  }

  #announcing(hello: Hello): Hello {
    this.#features = [
      ...hello.features,
      ...(this.#channel.compress ? [DEFLATE_FEATURE] : []),
      ...(this.#channel.reportProgress ? [PROGRESS_FEATURE] : []),
    ];
    return { ...hello, features: this.#features };
  }

  negotiate(partner: Hello): Hello {
    // If the hellos were exchanged outside this conversation, only the caller knows what this side has announced.
    return this.#features ? { ...partner, features: negotiateFeatures(this.#features, partner.features) } : partner;
  }

  /** Called after each hello, because either side's hello may come first. */
  #applyFeatures(): void {
    const features = negotiateFeatures(this.#features ?? [], this.#partnerFeatures);
    this.#limits = { ...this.#limits, serversMax: serversMaxFor(this.#limits, features) };
    if (features.includes(PROGRESS_FEATURE)) this.#channel.reportProgress?.();
  }

  async receive(options?: { readonly idle?: boolean }): Promise<RoleMessages[R]["receives"] | undefined> {
    const message = await this.#next(options);
    if (message?.type !== "hello") return message as RoleMessages[R]["receives"] | undefined;
    return this.#refuse(unexpected("The partner sent a second hello message."));
  }

  async receiveHello(): Promise<Hello | undefined> {
    const message = await this.#next();
    if (message?.type === "hello") {
      if (message.features.includes(DEFLATE_FEATURE)) this.#channel.compress?.();
      this.#partnerFeatures = message.features;
      this.#applyFeatures();
    }
    if (message === undefined || message.type === "hello") return message;
    return this.#refuse(unexpected(`Expected hello as the partner's first message, but got ${message.type}.`));
  }

  release({ records }: Chunk): void {
    this.#channel.release?.(records.bytes);
  }

  async close(reason?: Error): Promise<void> {
    const errorMessage = reason && errorMessageFor(reason);
    // The send is not awaited, so that a partner that stops reading cannot delay the close. It is skipped if another
    // message is being sent.
    if (errorMessage && !this.#isSending) this.#channel.send(encodeMessage(errorMessage)).catch(() => undefined);
    await this.#channel.close(reason);
  }

  async #next(options?: { readonly idle?: boolean }): Promise<Exclude<Message, ErrorMessage> | undefined> {
    this.#isReceiving = true;
    const payload = await this.#channel.receive(options);
    this.#isReceiving = false;
    if (payload === undefined) return undefined;
    const message = await this.#decode(payload);
    if (message.type !== "error") return message;
    const error = peerError(message);
    await this.close(error);
    throw error;
  }

  async #decode(payload: Uint8Array): Promise<Message> {
    try {
      return decodeMessage(payload, this.role === "consumer" ? "reply" : "request", this.#limits);
    } catch (error) {
      return this.#refuse(error as Error);
    }
  }

  async #refuse(error: Error): Promise<never> {
    await this.close(error);
    throw error;
  }
}

/** These errors mean that the connection is already gone, so they cannot be reported to the partner. */
const UNREPORTED_CODES: ReadonlySet<ProtocolErrorCode> = new Set([
  "peer_error",
  "connection_lost",
  "closed",
  "timeout",
]);

/**
 * Builds the error message for the partner. Protocol errors are sent in full. For other errors, only the code is sent.
 */
const errorMessageFor = (reason: Error): ErrorMessage | undefined => {
  if (!(reason instanceof ProtocolError)) {
    return {
      type: "error",
      code: codeOf(reason),
      message: "An internal error occurred. See that node's log for details.",
      retryable: true,
    };
  }
  if (UNREPORTED_CODES.has(reason.code)) return undefined;
  return { type: "error", code: reason.code, message: reason.message, retryable: reason.retryable };
};

const codeOf = (error: Error): string => {
  const code = "code" in error && typeof error.code === "string" ? error.code : "internal";
  return /^[\w-]+$/.test(code) && code.length <= ERROR_CODE_BYTES_MAX ? code : "internal";
};

const peerError = (message: ErrorMessage): ProtocolError =>
  new ProtocolError("peer_error", `The partner reported ${printable(message.code)}: ${printable(message.message)}`, {
    blame: "peer",
    retryable: message.retryable,
    cause: message,
  });

/** Replaces control characters, which could manipulate logs and terminals. */
const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, "\uFFFD");

const unexpected = (what: string): ProtocolError => new ProtocolError("unexpected_message", what, { blame: "peer" });
