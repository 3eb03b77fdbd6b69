import { crcOf, crcOfWord, seedOf } from "./row-checksum.js";

/**
 * A copy of the last key that a scan has read. Consecutive keys of an index share a long prefix, so the key's checksum
 * continues from the part that it shares with the previous key.
 */
export class ScannedKey {
  /** The number of leading bytes that the key shares with the previous key. */
  sharedBytes = 0;
  /** Holds the key at `#start`, and the previous key in the other half. */
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #start = 0;
  #length = 0;
  /** The CRC after each number of four-byte words of the key, up to `#checkedWords`. */
  readonly #crcs: Int32Array;
  #checkedWords = 0;

  constructor(private readonly bytesMax: number) {
    this.#bytes = new Uint8Array(2 * bytesMax);
    this.#view = new DataView(this.#bytes.buffer);
    this.#crcs = new Int32Array(1 + (bytesMax >> 2));
  }

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  clear(): void {
    this.#length = 0;
  }

  /** Copies `key`, and returns how it compares with the previous key, as `compareKeys` does. */
  replaceWith(key: Uint8Array): number {
    if (key.length > this.bytesMax) throw new RangeError(`A key has ${key.length} bytes.`);
    const bytes = this.#bytes;
    const view = this.#view;
    const previous = this.#start;
    const start = this.bytesMax - previous;
    bytes.set(key, start);
    const shorter = Math.min(key.length, this.#length);
    let at = 0;
    while (at + 4 <= shorter && view.getInt32(start + at, true) === view.getInt32(previous + at, true)) at += 4;
    while (at < shorter && key[at] === bytes[previous + at]) at += 1;
    const order = at < shorter ? (key[at] as number) - (bytes[previous + at] as number) : key.length - this.#length;
    // The seed of the CRC depends on the key's length.
    this.#checkedWords = key.length === this.#length ? Math.min(this.#checkedWords, at >> 2) : 0;
    this.sharedBytes = at;
    this.#start = start;
    this.#length = key.length;
    return order;
  }

  /** Returns the CRC of the key, with which the checksum of its row starts. */
  crc(): number {
    const start = this.#start;
    let word = this.#checkedWords;
    let crc = word === 0 ? seedOf(this.#length) : (this.#crcs[word] as number);
    for (; word < this.#length >> 2; word += 1) {
      crc = crcOfWord(this.#view.getInt32(start + 4 * word, true), crc);
      this.#crcs[word + 1] = crc;
    }
    this.#checkedWords = word;
    return crcOf(this.#bytes, start + 4 * word, start + this.#length, crc);
  }
}
