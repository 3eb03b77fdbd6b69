import type { StreamStep } from "@concordat/protocol";
import type { Clock } from "../api/ports.js";

/** Nothing is read ahead if the consumer's work finishes within this time. */
const PAUSE_MS_MAX = 1_000;
/** At this rate, several megabytes of socket buffers are emptied well within the supplier's timeout for one frame. */
const BYTES_PER_MS = 256;

/**
 * Wraps a stream so that its steps can be read ahead into memory. A supplier gives up if a frame is not read within its
 * timeout, so a consumer must keep reading while it does any slow work that precedes processing the stream.
 */
export class ReadAhead {
  readonly #steps: StreamStep[] = [];
  #readAtMs: number;

  constructor(
    private readonly source: AsyncGenerator<StreamStep>,
    private readonly clock: Clock,
  ) {
    this.#readAtMs = clock.monotonicMs();
  }

  /**
   * Reads ahead by an amount proportional to the time since the last read.
   *
   * @throws ProtocolError if the stream fails.
   */
  async keepReading(): Promise<void> {
    const pauseMs = this.clock.monotonicMs() - this.#readAtMs;
    if (pauseMs < PAUSE_MS_MAX) return;
    for (let bytes = 0; bytes < pauseMs * BYTES_PER_MS;) {
      const { done, value } = await this.source.next();
      if (done) break;
      this.#steps.push(value);
      bytes += value.chunk?.records.bytes.length ?? 0;
    }
    this.#readAtMs = this.clock.monotonicMs();
  }

  /** Yields the steps that have been read ahead, and then the rest of the stream. */
  async *[Symbol.asyncIterator](): AsyncGenerator<StreamStep> {
    for (let step = this.#steps.shift(); step; step = this.#steps.shift()) yield step;
    yield* this.source;
  }
}
