import { PROTOCOL_LIMITS } from "@concordat/client/protocol";
import type { SyncLimits } from "./sync-options.js";
import { busy, SyncProblem } from "./sync-problem.js";

/** Tracks the number of open requests and the size of their bodies, and rejects requests that exceed the limits. */
export class OpenRequests {
  readonly #countByUser = new Map<string, number>();
  #count = 0;
  #bodyBytes = 0;

  constructor(private readonly limits: SyncLimits) {}

  /** Runs `work` as one open request. */
  async admit<T>(work: () => Promise<T>): Promise<T> {
    if (this.#count >= this.limits.requestsMax) throw busy("open requests");
    this.#count += 1;
    try {
      return await work();
    } finally {
      this.#count -= 1;
    }
  }

  /**
   * Reads the body of a request from `user`, and counts the request and its body against the limits until `work` has
   * finished.
   */
  async withBody<T>(request: Request, user: string, work: (body: Uint8Array) => Promise<T>): Promise<T> {
    const { bodyBytesMax, requestsPerUserMax } = this.limits;
    if (Number(request.headers.get("content-length")) > PROTOCOL_LIMITS.requestBytesMax) throw tooLarge();
    if ((this.#countByUser.get(user) ?? 0) >= requestsPerUserMax)
      throw new SyncProblem(
        "too_many_clients",
        `This user has ${requestsPerUserMax} open requests. Close some clients.`,
      );
    this.#addToUser(user, 1);
    let bytes = 0;
    try {
      const chunks: Uint8Array[] = [];
      for await (const chunk of chunksOf(request)) {
        bytes += chunk.length;
        this.#bodyBytes += chunk.length;
        if (bytes > PROTOCOL_LIMITS.requestBytesMax) throw tooLarge();
        if (this.#bodyBytes > bodyBytesMax) throw busy("memory for requests");
        chunks.push(chunk);
      }
      return await work(Buffer.concat(chunks.splice(0)));
    } finally {
      this.#bodyBytes -= bytes;
      this.#addToUser(user, -1);
    }
  }

  #addToUser(user: string, change: number): void {
    const count = (this.#countByUser.get(user) ?? 0) + change;
    if (count === 0) this.#countByUser.delete(user);
    else this.#countByUser.set(user, count);
  }
}

async function* chunksOf({ body, bodyUsed }: Request): AsyncGenerator<Uint8Array> {
  if (bodyUsed) throw new TypeError("The request body has already been read. Do not read it before the sync handler.");
  try {
    // Cancelling the body would close the connection before the client has received the error response.
    if (body) yield* body.values({ preventCancel: true });
  } catch {
    throw new SyncProblem("invalid_request", "The request body was truncated.");
  }
}

const tooLarge = (): SyncProblem =>
  new SyncProblem("request_too_large", `A sync request must not exceed ${PROTOCOL_LIMITS.requestBytesMax} bytes.`);
