/** Smaller frames are not compressed, because they fit into a few packets anyway. */
const COMPRESSED_BYTES_MIN = 16 << 10;
/**
 * The speed in bytes per millisecond below which compression starts. On a faster link, compression costs more time than
 * it saves.
 */
const SLOW_LINE = 8_000;
/**
 * The speed above which compression stops. It is higher than `SLOW_LINE`, because compression itself raises the
 * measured throughput.
 */
const FAST_LINE = 3 * SLOW_LINE;
/**
 * The time window over which the link speed is averaged, counting only the time spent sending. The window is longer
 * than the pauses during which a partner writes data to storage.
 */
const MEASURED_MS = 1_000;
/** Compression must reduce the size by at least 10%. */
const WORTHWHILE = 0.9;
/** After compression fails to shrink a frame, it is attempted only once in every `FRAMES_SKIPPED` large frames. */
const FRAMES_SKIPPED = 16;

/** Decides which frames to compress, based on the measured link speed and on how much frames shrink. */
export class CompressionGauge {
  readonly #isHeldBack: boolean;
  #isSlow: boolean;
  #bytes = 0;
  #ms = 0;
  #skipped = 0;

  constructor(bytesPerSecondMax = Number.POSITIVE_INFINITY) {
    this.#isHeldBack = bytesPerSecondMax < 1_000 * SLOW_LINE;
    this.#isSlow = this.#isHeldBack;
  }

  isWorthwhile(payloadBytes: number): boolean {
    if (payloadBytes < COMPRESSED_BYTES_MIN || !this.#isSlow) return false;
    this.#skipped = Math.max(0, this.#skipped - 1);
    return this.#skipped === 0;
  }

  /** Returns whether compression saved enough space that the compressed form is worth sending. */
  hasShrunk(payloadBytes: number, compressedBytes: number): boolean {
    if (compressedBytes < WORTHWHILE * payloadBytes) return true;
    this.#skipped = FRAMES_SKIPPED;
    return false;
  }

  /** Records how long a frame took to send. `payloadBytes` is its size before compression. */
  noteSent(payloadBytes: number, ms: number): void {
    this.#bytes += payloadBytes;
    this.#ms += ms;
    if (this.#ms < MEASURED_MS) return;
    const speed = this.#bytes / this.#ms;
    this.#isSlow = this.#isHeldBack || speed < (this.#isSlow ? FAST_LINE : SLOW_LINE);
    this.#bytes = 0;
    this.#ms = 0;
  }
}
