/**
 * Tracks shutdown requests from `concordat stop`. Each response stays open until the daemon has closed its database.
 */
export class StopRequests {
  readonly #requested = Promise.withResolvers<void>();
  readonly #finished = Promise.withResolvers<void>();
  /** Resolves when the first stop request arrives. */
  readonly first: Promise<void> = this.#requested.promise;

  /**
   * Responds with an event stream. The shutdown waits for all other types of response to end, so a normal response
   * would block it.
   */
  respond(): Response {
    this.#requested.resolve();
    return new Response(ReadableStream.from(this.#events()), { headers: { "content-type": "text/event-stream" } });
  }

  /** Ends the responses. Call this once another process can open the database. */
  finish(): void {
    this.#finished.resolve();
  }

  async *#events(): AsyncGenerator<Uint8Array> {
    yield Buffer.from("data: stopping\n\n");
    await this.#finished.promise;
    yield Buffer.from("data: stopped\n\n");
  }
}
