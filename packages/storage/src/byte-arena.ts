const BLOCK_BYTES = 64 * 1024;

/**
 * Allocates many small values from a few large blocks, which is much cheaper than one buffer per value. Each value
 * keeps its whole block in memory.
 */
export class ByteArena {
  #block = new ArrayBuffer(0);
  #used = 0;

  /** Returns `length` bytes with unspecified content. A large value gets its own block. */
  take(length: number): Uint8Array {
    if (length > BLOCK_BYTES / 4) return new Uint8Array(length);
    if (this.#used + length > this.#block.byteLength) {
      this.#block = new ArrayBuffer(BLOCK_BYTES);
      this.#used = 0;
    }
    this.#used += length;
    return new Uint8Array(this.#block, this.#used - length, length);
  }
}
