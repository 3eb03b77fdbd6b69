import { expectKnownOptions } from "@concordat/storage/internal";
import { DEFAULT_LIMITS } from "../limits.js";
import { joinedBytes } from "../messagepack/joined-bytes.js";
import { ProtocolError } from "../protocol-error.js";
import type { Channel, Traffic } from "./channel.js";
import { FRAME_HEADER_BYTES } from "./frame.js";
import { FrameQueue } from "./frame-queue.js";

/** Options for `channelPair`. */
export interface ChannelPairOptions {
  /** The values of `partner` for the first and the second channel. */
  readonly partners?: readonly [string, string];
  /** The number of frames that each direction queues before `send` waits. It must be at least 1. */
  readonly queueFramesMax?: number;
  readonly frameBytesMax?: number;
}

/**
 * Creates two channels that are connected in memory, for tests, simulations and replicas in the same process.
 *
 * Payloads are copied, as they would be on a network. The channels have no timeouts.
 */
export const channelPair = (options: ChannelPairOptions = {}): readonly [Channel, Channel] => {
  expectKnownOptions(options, { partners: true, queueFramesMax: true, frameBytesMax: true });
  const { partners = ["memory://second", "memory://first"], queueFramesMax = 4 } = options;
  const { frameBytesMax = DEFAULT_LIMITS.replyFrameBytesMax } = options;
  const there = new FrameQueue(queueFramesMax);
  const back = new FrameQueue(queueFramesMax);
  return [
    new MemoryChannel(partners[0], there, back, frameBytesMax),
    new MemoryChannel(partners[1], back, there, frameBytesMax),
  ];
};

class MemoryChannel implements Channel {
  readonly #traffic = { bytesSent: 0, bytesReceived: 0 };
  #isClosed = false;

  constructor(
    readonly partner: string,
    private readonly outgoing: FrameQueue,
    private readonly incoming: FrameQueue,
    private readonly frameBytesMax: number,
  ) {}

  get traffic(): Traffic {
    return { ...this.#traffic };
  }

  async send(parts: readonly Uint8Array[]): Promise<void> {
    const payload = copyOf(parts, this.frameBytesMax);
    const accepted = this.outgoing.put(payload);
    this.#traffic.bytesSent += FRAME_HEADER_BYTES + payload.length;
    await accepted;
  }

  async receive(): Promise<Uint8Array | undefined> {
    const payload = await this.incoming.take();
    if (payload !== undefined) this.#traffic.bytesReceived += FRAME_HEADER_BYTES + payload.length;
    return payload;
  }

  /** Overwrites the payload, so that tests fail if a caller still reads it. */
  release(bytes: Uint8Array): void {
    new Uint8Array(bytes.buffer).fill(0xc1);
  }

  async close(reason?: Error): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const here = reason ?? new ProtocolError("closed", "The channel was closed locally.", { blame: "caller" });
    const there = new ProtocolError(
      "connection_lost",
      `The connection to ${this.partner} was closed by the other side.`,
      {
        blame: "network",
      },
    );
    this.outgoing.finish(here, reason && there);
    this.incoming.abandon(here, there);
  }
}

const copyOf = (parts: readonly Uint8Array[], frameBytesMax: number): Uint8Array => {
  const payload = joinedBytes(parts);
  const { length } = payload;
  if (length === 0) throw new ProtocolError("frame", "Cannot send an empty frame.", { blame: "caller" });
  if (length > frameBytesMax) {
    throw new ProtocolError(
      "frame_too_large",
      `Cannot send a frame of ${length} bytes, because the limit is ${frameBytesMax}.`,
      { blame: "caller" },
    );
  }
  return payload;
};
