import { setTimeout as wait } from "node:timers/promises";
import type { MembershipService } from "@concordat/membership";

/** These errors say that this machine is offline, and nothing about the partner. */
const OFFLINE = /^(ENETUNREACH|ENETDOWN|EADDRNOTAVAIL|ENOTFOUND|EAI_AGAIN)$/;

/** The time doubles with each consecutive timeout, up to this limit. */
const WAIT_MS_MAX = 120_000;

/**
 * Keeps the sites of a large fleet from all returning to a hub at the same moment, when most of their handshakes would
 * time out. After a failed attempt, a site picks one random moment for its next connections to that hub. A connection
 * that merely broke is opened again at once.
 *
 * A timeout means that the hub is overloaded, so the next moment is drawn from a longer time. Otherwise a slow hub
 * would never catch up, because it would spend its time on handshakes that the sites have already given up.
 */
export class SpreadDialling {
  /** For each origin, the monotonic time before which it is not dialled. */
  readonly #notBeforeMs = new Map<string, number>();
  /** For each origin, the number of consecutive timeouts. */
  readonly #timeouts = new Map<string, number>();

  constructor(private readonly membership: Pick<MembershipService, "site" | "spreadMs">) {}

  get isSite(): boolean {
    return this.membership.site !== undefined;
  }

  /** Calls `connect` when it is this node's turn, or when `signal` aborts. */
  async dial<T>(origin: string, signal: AbortSignal, connect: () => Promise<T>): Promise<T> {
    const notBeforeMs = this.#notBeforeMs.get(origin);
    const waitMs = (notBeforeMs ?? 0) - performance.now();
    if (waitMs > 0) await wait(waitMs, undefined, { signal }).catch(() => undefined);
    try {
      const connected = await connect();
      this.#timeouts.delete(origin);
      return connected;
    } catch (error) {
      // The attempts that began together share the next moment too.
      if (this.#notBeforeMs.get(origin) === notBeforeMs && !signal.aborted) this.#noteFailure(origin, error as Error);
      throw error;
    }
  }

  #noteFailure(origin: string, error: Error): void {
    if (OFFLINE.test(codeOf(error.cause))) return;
    const timeouts = codeOf(error) === "timeout" ? (this.#timeouts.get(origin) ?? 0) + 1 : 0;
    this.#timeouts.set(origin, timeouts);
    const spreadMs = Math.min(WAIT_MS_MAX, this.membership.spreadMs * 2 ** Math.min(timeouts, 10));
    this.#notBeforeMs.set(origin, performance.now() + Math.random() * spreadMs);
  }
}

const codeOf = (error: unknown): string => String((Object(error) as { readonly code?: unknown }).code);
