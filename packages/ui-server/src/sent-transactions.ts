/** A browser asks about a transaction before its next write to the same entries, so few responses are needed. */
const RESPONSES_MAX = 50;

interface KeptResponse {
  readonly body: string;
  readonly init: ResponseInit;
}

/**
 * Remembers the node's responses to the web UI's latest transactions, by the ID that the browser has given each
 * request. A browser whose connection has failed can then find out whether its write was applied.
 */
export class SentTransactions {
  readonly #responses = new Map<string, Promise<KeptResponse>>();

  /** Calls `send` once for each ID, because a browser silently repeats a request if a reused connection is reset. */
  sendOnce(id: string, send: () => Promise<Response>): Promise<Response> {
    const kept = this.#responses.get(id) ?? send().then(keep);
    this.#responses.set(id, kept);
    const [oldest = id] = this.#responses.keys();
    if (this.#responses.size > RESPONSES_MAX) this.#responses.delete(oldest);
    return kept.then(replay);
  }

  /** Returns the response to an earlier request, and waits for it if necessary. */
  find(id: string): Promise<Response> | undefined {
    return this.#responses.get(id)?.then(replay);
  }
}

const keep = async (response: Response): Promise<KeptResponse> => ({
  body: await response.text(),
  init: { status: response.status, headers: [...response.headers] },
});

const replay = ({ body, init }: KeptResponse): Response => new Response(body, init);
