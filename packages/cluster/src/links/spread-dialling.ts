import { setTimeout as wait } from "node:timers/promises";
import type { MembershipService } from "@concordat/membership";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { codeOf } from "@concordat/system";

/** These errors mean that this machine is offline. They do not indicate a problem with the partner. */
const OFFLINE = /^(ENETUNREACH|ENETDOWN|EADDRNOTAVAIL|ENOTFOUND|EAI_AGAIN)$/;

/** The maximum retry delay doubles with each consecutive timeout, up to this limit. */
const WAIT_MS_MAX = 120_000;

/**
 * How long a site waits in its hub's connection queue. A longer timeout would delay failover when the
 * hub's process is frozen, because the operating system keeps accepting connections for a frozen process.
 */
export const QUEUE_TIMEOUT_MS = 60_000;

/** Opens one connection. `queueTimeoutMs` is passed on to `connectTls`. */
export type Connect<T> = (queueTimeoutMs?: number) => Promise<T>;

/**
 * Paces a site's connections, so that a hub is not overwhelmed when the hub restarts or many sites start together.
 *
 * - After a failed attempt, a site in a large fleet picks one random delay for all its next connections to that hub. An
 *   established connection that breaks is reopened immediately.
 * - The site keeps its place in the hub's queue, and opens its next connection only when the hub has answered. A slow
 *   hub therefore slows its sites down, and wastes no time on abandoned handshakes.
 * - If the wait in the queue times out, the next random delay is drawn from a longer range.
 */
export class SpreadDialling {
  /** For each origin, the earliest time (on the monotonic clock) at which the origin may be dialled. */
  readonly #notBeforeMs = new Map<string, number>();
  /** For each origin, the number of consecutive timeouts. */
  readonly #timeouts = new Map<string, number>();
  /**
   * For each origin, the attempt in progress. The promise rejects only if the attempts that are queued behind it would
   * fail too.
   */
  readonly #attempts = new Map<string, Promise<void>>();

  constructor(private readonly membership: Pick<MembershipService, "site" | "spreadMs">) {}

  get isSite(): boolean {
    return this.membership.site !== undefined;
  }

  /** Calls `connect` when it is this node's turn, or when `signal` aborts. */
  async dial<T>(origin: string, signal: AbortSignal, connect: Connect<T>): Promise<T> {
    // A site that has just started does not know the size of its fleet yet, and that is when its hub is busiest.
    if (!this.isSite && this.membership.spreadMs === 0) return connect(undefined);
    const waitMs = (this.#notBeforeMs.get(origin) ?? 0) - performance.now();
    if (waitMs > 0) await wait(waitMs, undefined, { signal }).catch(() => undefined);
    for (let ahead = this.#attempts.get(origin); ahead && !signal.aborted; ahead = this.#attempts.get(origin))
      await untilAborted(ahead, signal);
    return signal.aborted ? connect(undefined) : this.#attempt(origin, signal, connect);
  }

  #attempt<T>(origin: string, signal: AbortSignal, connect: Connect<T>): Promise<T> {
    const startedAtMs = performance.now();
    const connecting = connect(QUEUE_TIMEOUT_MS);
    const attempt = connecting.then(
      () => {
        this.#attempts.delete(origin);
        this.#timeouts.delete(origin);
      },
      (error: Error) => {
        this.#attempts.delete(origin);
        if (signal.aborted) return;
        this.#noteFailure(origin, error, performance.now() - startedAtMs);
        if (isUnanswered(error)) throw error;
      },
    );
    attempt.catch(() => undefined);
    this.#attempts.set(origin, attempt);
    return connecting;
  }

  #noteFailure(origin: string, error: Error, elapsedMs: number): void {
    if (OFFLINE.test(codeOf(error.cause) ?? "")) return;
    // An overloaded hub may time out the handshake before this site's own timeout expires.
    const isDropped = codeOf(error) === "connection_lost" && elapsedMs >= DEFAULT_LIMITS.handshakeTimeoutMs;
    const timeouts = codeOf(error) === "timeout" || isDropped ? (this.#timeouts.get(origin) ?? 0) + 1 : 0;
    this.#timeouts.set(origin, timeouts);
    const spreadMs = Math.min(WAIT_MS_MAX, this.membership.spreadMs * 2 ** Math.min(timeouts, 10));
    this.#notBeforeMs.set(origin, performance.now() + Math.random() * spreadMs);
  }
}

/**
 * Returns whether the error means that the hub did not respond. Any other error, such as a rejected certificate,
 * affects only one connection.
 */
const isUnanswered = (error: Error): boolean =>
  ["connection_refused", "connection_lost", "name_not_resolved", "timeout"].includes(codeOf(error) ?? "");

const untilAborted = (attempt: Promise<void>, signal: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    const onAbort = (): void => resolve();
    signal.addEventListener("abort", onAbort, { once: true });
    void attempt.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
  });
