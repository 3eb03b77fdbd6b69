/** Smaller payloads are cheap to garbage-collect, so their buffers are not reused. */
const REUSED_BYTES_MIN = 64 << 10;
const REUSED_BYTES_MAX = 1 << 20;
/** Two buffers are enough for the payload being processed and the next one. */
const SPARE_MAX = 2;

/**
 * A pool of payload buffers. V8 also counts memory outside its heap, so allocating a new buffer for every frame of a
 * large stream would repeatedly trigger full garbage collections.
 */
export class FrameBufferPool {
  readonly #spare: ArrayBufferLike[] = [];

  /** Returns a buffer of `count` bytes, which may still contain an earlier payload. */
  take(count: number): Uint8Array {
    if (count < REUSED_BYTES_MIN) return new Uint8Array(count);
    const spare = this.#spare.pop();
    const isLargeEnough = spare !== undefined && spare.byteLength >= count;
    // Round up, so that the buffer fits later payloads of similar size.
    const buffer = isLargeEnough ? spare : new ArrayBuffer(Math.ceil(count / REUSED_BYTES_MIN) * REUSED_BYTES_MIN);
    return new Uint8Array(buffer, 0, count);
  }

  giveBack(buffer: ArrayBufferLike): void {
    const isUseful = buffer.byteLength >= REUSED_BYTES_MIN && buffer.byteLength <= REUSED_BYTES_MAX;
    if (isUseful && this.#spare.length < SPARE_MAX && !this.#spare.includes(buffer)) this.#spare.push(buffer);
  }
}
