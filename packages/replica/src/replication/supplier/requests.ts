import type { Conversation, Request, Wake } from "@concordat/protocol";

type AnsweredRequest = Exclude<Request, Wake>;

/** Receives a consumer's requests. Messages can also be received while a request is still pending. */
export class Requests {
  #ahead: Promise<AnsweredRequest | undefined> | undefined;

  constructor(
    private readonly conversation: Conversation<"supplier">,
    private readonly onWake: () => void,
  ) {}

  /** Returns the next request that needs handling, or `undefined` once the connection has closed. */
  next(): Promise<AnsweredRequest | undefined> {
    const next = this.#ahead ?? this.#receive();
    this.#ahead = undefined;
    return next;
  }

  /** Starts receiving before `next` is called, so that a `Wake` or a closed connection is noticed immediately. */
  listen(onEnded: () => void): void {
    this.#ahead ??= this.#receive();
    this.#ahead.then((request) => request ?? onEnded(), onEnded);
  }

  async #receive(): Promise<AnsweredRequest | undefined> {
    for (;;) {
      const request = await this.conversation.receive({ idle: true });
      if (request?.type !== "wake") return request;
      this.onWake();
    }
  }
}
