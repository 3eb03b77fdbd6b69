import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { Problem, problemResponse } from "@concordat/json";
import type { Http2Bindings, HttpBindings } from "@hono/node-server";

/** A request handler with the signature of Hono's `fetch`. */
export type Fetch = (request: Request, bindings: HttpBindings | Http2Bindings) => Response | Promise<Response>;

/**
 * A client that has sent a request within this period is assumed to be still active, because load balancers poll every
 * few seconds.
 */
const CLIENT_COUNTS_MS = 15_000;
const QUIET_MS = 1_000;
const LOOK_EVERY_MS = 50;

/**
 * Tracks running requests for a graceful shutdown. Event streams are excluded, because they end when the replica
 * closes.
 */
export class RunningRequests {
  readonly #running = new Set<ServerResponse>();
  #onEmpty: (() => void) | undefined;
  #state: "serving" | "leaving" | "draining" = "serving";
  #clientAtMs = Number.NEGATIVE_INFINITY;

  counting(fetch: Fetch) {
    return async (request: Request, bindings: HttpBindings | Http2Bindings): Promise<Response> => {
      if (this.#state === "draining") return problemResponse(SHUTTING_DOWN);
      this.noteClient();
      const outgoing = bindings.outgoing as ServerResponse;
      // A pipelined request waits for its turn. If the connection closes first, its response never emits `close`.
      if (outgoing.socket === null) await once(outgoing, "socket");
      this.#running.add(outgoing);
      outgoing.once("close", () => this.#ended(outgoing));
      const response = await fetch(request, bindings);
      const isStream = response.headers.get("content-type")?.startsWith("text/event-stream") ?? false;
      // Disable keep-alive, because a connection that stays open after its last response would delay the shutdown.
      if (isStream || this.#state !== "serving") response.headers.set("connection", "close");
      if (isStream) this.#ended(outgoing);
      return response;
    };
  }

  noteClient(): void {
    this.#clientAtMs = performance.now();
  }

  async leave(timeoutMs: number): Promise<void> {
    this.#state = "leaving";
    const startedAtMs = performance.now();
    const quietMs = startedAtMs - this.#clientAtMs > CLIENT_COUNTS_MS ? 0 : QUIET_MS;
    const isOver = (nowMs: number): boolean =>
      nowMs - startedAtMs >= timeoutMs ||
      (this.#running.size === 0 && nowMs - Math.max(this.#clientAtMs, startedAtMs) >= quietMs);
    while (!isOver(performance.now())) await pause(LOOK_EVERY_MS);
  }

  async drain(timeoutMs: number): Promise<void> {
    this.#state = "draining";
    if (this.#running.size === 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.#onEmpty = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  #ended(outgoing: ServerResponse): void {
    this.#running.delete(outgoing);
    if (this.#running.size === 0) this.#onEmpty?.();
  }
}

const SHUTTING_DOWN = new Problem(
  "shutting_down",
  "Retry the request on another node, or after this node has restarted.",
  {
    headers: { Connection: "close", "Retry-After": "5" },
  },
);
