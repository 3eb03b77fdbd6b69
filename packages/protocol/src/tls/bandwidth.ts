import { setTimeout } from "node:timers/promises";
import type { Channel, Traffic } from "../channel/channel.js";

/**
 * The maximum pause, which is well below the partner's frame timeout. Because pauses are capped, very large frames can
 * exceed the bandwidth limit.
 */
const PAUSE_MS_MAX = 10_000;

/** Limits the combined bandwidth of all connections to one partner, separately for each direction. */
export class Bandwidth {
  /** The bandwidth limit. Changing it also affects open connections. */
  bytesPerSecond: number;
  readonly #sending = new Pace(this);
  readonly #receiving = new Pace(this);

  constructor(bytesPerSecond: number) {
    this.bytesPerSecond = bytesPerSecond;
  }

  limit(channel: Channel): Channel {
    return new PacedChannel(channel, this, this.#sending, this.#receiving);
  }
}

/** Tracks when the next bytes may be transferred in one direction. */
class Pace {
  #freeAtMs = 0;

  constructor(private readonly bandwidth: Pick<Bandwidth, "bytesPerSecond">) {}

  /** Waits until the next transfer is allowed or `signal` aborts. Never rejects. */
  async turn(signal: AbortSignal): Promise<void> {
    const pauseMs = Math.min(this.#freeAtMs - performance.now(), PAUSE_MS_MAX);
    if (pauseMs >= 1) await setTimeout(pauseMs, undefined, { signal }).catch(() => undefined);
  }

  note(bytes: number): void {
    this.#freeAtMs = Math.max(performance.now(), this.#freeAtMs) + (bytes * 1_000) / this.bandwidth.bytesPerSecond;
  }
}

/** A throttled channel. It limits incoming data by reading slowly, so that TCP flow control slows the sender. */
class PacedChannel implements Channel {
  readonly #closing = new AbortController();
  readonly compress?: () => void;
  readonly reportProgress?: () => void;

  constructor(
    private readonly channel: Channel,
    bandwidth: Pick<Bandwidth, "bytesPerSecond">,
    private readonly sending: Pace,
    private readonly receiving: Pace,
  ) {
    if (channel.compress) this.compress = () => channel.compress?.(bandwidth.bytesPerSecond);
    if (channel.reportProgress) this.reportProgress = () => channel.reportProgress?.();
  }

  get partner(): string {
    return this.channel.partner;
  }

  get traffic(): Traffic {
    return this.channel.traffic;
  }

  get peerCertificate(): Channel["peerCertificate"] {
    return this.channel.peerCertificate;
  }

  async send(parts: readonly Uint8Array[]): Promise<void> {
    await this.sending.turn(this.#closing.signal);
    const before = this.traffic.bytesSent;
    await this.channel.send(parts);
    this.sending.note(this.traffic.bytesSent - before);
  }

  async receive(options?: { readonly idle?: boolean }): Promise<Uint8Array | undefined> {
    await this.receiving.turn(this.#closing.signal);
    const before = this.traffic.bytesReceived;
    const payload = await this.channel.receive(options);
    this.receiving.note(this.traffic.bytesReceived - before);
    return payload;
  }

  release(bytes: Uint8Array): void {
    this.channel.release?.(bytes);
  }

  close(reason?: Error): Promise<void> {
    this.#closing.abort();
    return this.channel.close(reason);
  }
}
