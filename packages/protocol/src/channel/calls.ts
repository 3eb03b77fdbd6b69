import { ProtocolError } from "../protocol-error.js";
import type { Channel } from "./channel.js";

/**
 * A site's connection is unused only while its hub is paused or backs off. The connection then stays open for longer
 * than a spare connection does, which saves handshakes and still lets the hub resume immediately.
 */
const UNUSED_SITE_CALL_MS = 480_000;

const firstFrame = (channel: Channel, isSpare: boolean): ReturnType<Channel["receive"]> =>
  channel.receive({ idle: true, ...(!isSpare && { idleTimeoutMs: UNUSED_SITE_CALL_MS }) });

/**
 * Manages the connections that outbound-only partners have opened so that this node can pull from them. This node
 * cannot connect to such a partner, so it calls `next` to wait for an incoming connection instead.
 *
 * When a partner moves to another network, this node is not notified that the old connections are dead. It detects this
 * when the partner connects again, and closes the old connections instead of waiting for them to time out.
 */
export class Calls {
  /** The newest unused connection from each partner. */
  readonly #waiting = new Map<string, Channel>();
  /** The connections that `next` has returned and that have not been closed since. */
  readonly #used = new Map<string, Set<Channel>>();
  readonly #takers = new Map<string, Set<(channel: Channel) => void>>();
  readonly #keepsSpare: (partner: string) => boolean;

  /** @param keepsSpare Returns whether a partner opens another connection as soon as this node uses the current one. */
  constructor(keepsSpare: (partner: string) => boolean = () => true) {
    this.#keepsSpare = keepsSpare;
  }

  arrived(channel: Channel): void {
    const { partner } = channel;
    const replaced = this.#waiting.get(partner);
    // An unexpected extra connection means that the partner has lost its earlier connections, so close them.
    if (replaced !== undefined || !this.#keepsSpare(partner))
      for (const lost of this.#used.get(partner) ?? []) void lost.close(calledAgain(partner));
    void replaced?.close();
    const [take] = this.#takers.get(partner) ?? [];
    if (take !== undefined) {
      take(channel);
      return;
    }
    // The partner sends nothing until this node sends the first frame, so this read serves only to detect when the idle
    // connection closes.
    const first = firstFrame(channel, this.#keepsSpare(partner));
    const waiting = withFirst(first, channel);
    this.#waiting.set(partner, waiting);
    const forget = (): void => {
      if (this.#waiting.get(partner) !== waiting) return;
      this.#waiting.delete(partner);
      void channel.close();
    };
    first.then(forget, forget);
  }

  /**
   * Returns the next connection from `partner`. Waits until one arrives, or until `signal` or `deadline` aborts.
   *
   * Pass a deadline separately instead of combining the signals with `AbortSignal.any`, which leaves a reference in the
   * long-lived signal for every attempt.
   */
  next(partner: string, signal: AbortSignal, deadline?: AbortSignal): Promise<Channel> {
    const waiting = this.#waiting.get(partner);
    this.#waiting.delete(partner);
    if (waiting !== undefined) return Promise.resolve(this.#use(waiting));
    return new Promise((resolve, reject) => {
      const settle = (act: () => void): void => {
        removeFrom(this.#takers, partner, take);
        for (const one of [signal, deadline]) one?.removeEventListener("abort", giveUp);
        act();
      };
      const giveUp = (): void => settle(() => reject(notCalled(partner)));
      const take = (channel: Channel): void => settle(() => resolve(this.#use(channel)));
      addTo(this.#takers, partner, take);
      for (const one of [signal, deadline]) one?.addEventListener("abort", giveUp);
      if (signal.aborted || deadline?.aborted) giveUp();
    });
  }

  #use(channel: Channel): Channel {
    const used = withMethods(channel, {
      close: (reason) => {
        removeFrom(this.#used, channel.partner, used);
        return channel.close(reason);
      },
    });
    addTo(this.#used, channel.partner, used);
    return used;
  }
}

const addTo = <T>(sets: Map<string, Set<T>>, partner: string, item: T): void => {
  sets.set(partner, (sets.get(partner) ?? new Set<T>()).add(item));
};

const removeFrom = <T>(sets: Map<string, Set<T>>, partner: string, item: T): void => {
  const set = sets.get(partner);
  if (set?.delete(item) && set.size === 0) sets.delete(partner);
};

/** Options for `keepCalling`. */
export interface CallingOptions {
  readonly connect: (signal: AbortSignal) => Promise<Channel>;
  /**
   * Serves a connection on which the partner has started to pull. The callback may return a promise that settles when
   * the connection is no longer in use.
   */
  readonly onChannel: (channel: Channel) => void;
  /**
   * Returns whether to open a spare connection while the partner uses the current one. The default is true. Without a
   * spare, the next connection is opened after the promise from `onChannel` has settled.
   */
  readonly keepsSpare?: (() => boolean) | undefined;
  /**
   * Waits before the next attempt, given the number of consecutive failures. Must return early when `signal` aborts.
   */
  readonly pause: (failures: number, signal: AbortSignal) => Promise<unknown>;
  readonly signal: AbortSignal;
}

/**
 * Keeps one idle connection open so that a partner can pull over it, until `signal` aborts. As soon as the partner
 * starts to use the connection, another connection is opened, because the partner may need several. Never rejects.
 *
 * @internal
 */
export const keepCalling = async (options: CallingOptions): Promise<void> => {
  const { connect, keepsSpare = () => true, onChannel, pause, signal } = options;
  let failures = 0;
  while (!signal.aborted) {
    const called = await begun(connect, signal, keepsSpare()).catch(() => "refused" as const);
    if (typeof called === "object") {
      const served = Promise.allSettled([onChannel(called)]);
      failures = 0;
      if (keepsSpare()) continue;
      await served;
    }
    failures = called === "refused" ? failures + 1 : 1;
    await pause(failures, signal);
  }
};

/**
 * Connects, and returns the channel once the partner has sent its first frame. Returns `lost` if the connection fails
 * or times out before that, and `refused` if the partner closes it.
 */
const begun = async (
  connect: CallingOptions["connect"],
  signal: AbortSignal,
  isSpare: boolean,
): Promise<Channel | "lost" | "refused"> => {
  const channel = await connect(signal);
  const close = (): void => void channel.close();
  signal.addEventListener("abort", close);
  if (signal.aborted) close();
  const first = await firstFrame(channel, isSpare).catch(() => "lost" as const);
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
  return withMethods(channel, { receive });
};

/** Returns a view of `channel` in which some methods are replaced. */
const withMethods = (channel: Channel, methods: Partial<Pick<Channel, "close" | "receive">>): Channel =>
  new Proxy(channel, {
    get: (target, name) => {
      if (Object.hasOwn(methods, name)) return Reflect.get(methods, name);
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });

const calledAgain = (partner: string): ProtocolError =>
  new ProtocolError("connection_lost", `${partner} has connected again, so its previous connection was closed.`, {
    blame: "network",
  });

const notCalled = (partner: string): ProtocolError =>
  new ProtocolError(
    "timeout",
    `${partner} is not connected. It is outbound-only, and will reconnect when it is back online.`,
    {
      blame: "network",
      retryable: true,
    },
  );
