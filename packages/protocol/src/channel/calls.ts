import { ProtocolError } from "../protocol-error.js";
import type { Channel } from "./channel.js";

/**
 * Holds the connections that outbound-only partners have opened so that this node can pull from them. This node cannot
 * connect to such a partner, so it calls `next` instead.
 */
export class Calls {
  /** The newest unused connection from each partner. */
  readonly #waiting = new Map<string, Channel>();
  readonly #takers = new Set<{ readonly partner: string; readonly take: (channel: Channel) => void }>();

  arrived(channel: Channel): void {
    const { partner } = channel;
    const taker = [...this.#takers].find((one) => one.partner === partner);
    if (taker !== undefined) {
      taker.take(channel);
      return;
    }
    void this.#waiting.get(partner)?.close();
    // The partner sends nothing until this node does, so this read only detects that the idle connection has closed.
    const first = channel.receive({ idle: true });
    const waiting = withFirst(first, channel);
    this.#waiting.set(partner, waiting);
    const forget = (): void => {
      if (this.#waiting.get(partner) !== waiting) return;
      this.#waiting.delete(partner);
      void channel.close();
    };
    first.then(forget, forget);
  }

  /** Returns the next connection from `partner`. Waits until one arrives or `signal` aborts. */
  next(partner: string, signal: AbortSignal): Promise<Channel> {
    const waiting = this.#waiting.get(partner);
    this.#waiting.delete(partner);
    if (waiting !== undefined) return Promise.resolve(waiting);
    return new Promise((resolve, reject) => {
      const settle = (act: () => void): void => {
        this.#takers.delete(taker);
        signal.removeEventListener("abort", giveUp);
        act();
      };
      const giveUp = (): void => settle(() => reject(notCalled(partner)));
      const taker = { partner, take: (channel: Channel) => settle(() => resolve(channel)) };
      this.#takers.add(taker);
      signal.addEventListener("abort", giveUp);
      if (signal.aborted) giveUp();
    });
  }
}

/** The options of `keepCalling`. */
export interface CallingOptions {
  readonly connect: (signal: AbortSignal) => Promise<Channel>;
  /** Serves a connection on which the partner has started to pull. */
  readonly onChannel: (channel: Channel) => void;
  /**
   * Waits before the next attempt, given the number of consecutive failures. Must return early when `signal` aborts.
   */
  readonly pause: (failures: number, signal: AbortSignal) => Promise<unknown>;
  readonly signal: AbortSignal;
}

/**
 * Keeps one idle connection open for a partner to pull on, until `signal` aborts. As soon as the partner starts to use
 * it, another one is opened, because the partner may need several. Never rejects.
 */
export const keepCalling = async ({ connect, onChannel, pause, signal }: CallingOptions): Promise<void> => {
  let failures = 0;
  while (!signal.aborted) {
    const called = await begun(connect, signal).catch(() => "refused" as const);
    if (typeof called === "object") onChannel(called);
    failures = called === "refused" ? failures + 1 : called === "lost" ? 1 : 0;
    if (failures > 0) await pause(failures, signal);
  }
};

/**
 * Connects, and returns the channel once the partner has sent its first frame. Returns `lost` if the connection fails
 * or times out before that, and `refused` if the partner closes it.
 */
const begun = async (
  connect: CallingOptions["connect"],
  signal: AbortSignal,
): Promise<Channel | "lost" | "refused"> => {
  const channel = await connect(signal);
  const close = (): void => void channel.close();
  signal.addEventListener("abort", close);
  if (signal.aborted) close();
  const first = await channel.receive({ idle: true }).catch(() => "lost" as const);
  signal.removeEventListener("abort", close);
  if (typeof first === "object") return withFirst(Promise.resolve(first), channel);
  close();
  return first ?? "refused";
};

/** Wraps a channel whose next frame has already been requested, so that its first `receive` returns that frame. */
const withFirst = (first: ReturnType<Channel["receive"]>, channel: Channel): Channel => {
  let next: typeof first | undefined = first;
  const receive: Channel["receive"] = (options) => {
    const frame = next ?? channel.receive(options);
    next = undefined;
    return frame;
  };
  return new Proxy(channel, {
    get: (target, name) => {
      if (name === "receive") return receive;
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
};

const notCalled = (partner: string): ProtocolError =>
  new ProtocolError(
    "timeout",
    `${partner} is not connected. It is outbound-only, and will reconnect when it is back online.`,
    {
      blame: "network",
      retryable: true,
    },
  );
