/**
 * Tracks shutdown requests from `concordat stop`. Each response stays open until the daemon has closed its database.
 */
export class StopRequests {
  #onRequest: () => void = () => undefined;
  #onFinish: () => void = () => undefined;
  /** Resolves when the first stop request arrives. */
  readonly first = new Promise<void>((resolve) => {
    this.#onRequest = resolve;
  });
  readonly #finished = new Promise<void>((resolve) => {
    this.#onFinish = resolve;
  });

  /**
   * Responds with an event stream. The shutdown waits for all other types of response to end, so a normal response
   * would block it.
   */
  respond(): Response {
    this.#onRequest();
    return new Response(ReadableStream.from(this.#events()), { headers: { "content-type": "text/event-stream" } });
  }

  /** Ends the responses. Call this once another process can open the database. */
  finish(): void {
    this.#onFinish();
  }

  async *#events(): AsyncGenerator<Uint8Array> {
    yield Buffer.from("data: stopping\n\n");
    await this.#finished;
    yield Buffer.from("data: stopped\n\n");
  }
}
