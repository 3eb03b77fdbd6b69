import { UUID_BYTES, type Uuid, writeUuid } from "@concordat/crdt";

/** The words of a search. Each word has a list of spellings, and each spelling is a result of `gramsOf`. */
export type SoughtGrams = readonly (readonly (readonly number[])[])[];

/** The Bloom filters of up to 32 texts of similar length. Each text owns one bit of every integer in `bits`. */
interface Block {
  /** Reduces a hash to an index in `bits`. */
  readonly shift: number;
  /** Gives each block its own hash functions, so that no rare trigram collides with a common one everywhere. */
  readonly salt: number;
  readonly bits: Int32Array;
  /** The number of each text in the segment. */
  readonly texts: number[];
}

const SEGMENT_TEXTS = 2_048;
const BLOCK_TEXTS = 32;
/** The approximate memory that a block takes in addition to its bits. */
const BLOCK_OVERHEAD_BYTES = 600;

/** With these values, a filter accepts at most 6% of the trigrams that its text lacks. */
const BITS_PER_GRAM = 6;
const HASHES = 4;
const FILTER_BITS = { min: 128, max: 65_536 };

/** Hashing a longer text would block the event loop, so such a text is a candidate for every search. */
const CHARACTERS_MAX = 131_072;

/** One segment of a text index: a Bloom filter of the trigrams of each entry's text (a bit-sliced signature file). */
export class TextSignatures {
  count = 0;
  bytes: number;
  readonly #uuids: Uint8Array;
  readonly #blocks: Block[] = [];
  readonly #unhashed: number[] = [];

  constructor(private readonly capacity = SEGMENT_TEXTS) {
    this.bytes = capacity * UUID_BYTES;
    this.#uuids = new Uint8Array(this.bytes);
  }

  get isFull(): boolean {
    return this.count === this.capacity;
  }

  /** Returns the UUID of the text with this number. Texts are numbered in the order in which they were added. */
  keyAt(text: number): Uint8Array {
    return this.#uuids.subarray(text * UUID_BYTES, (text + 1) * UUID_BYTES);
  }

  add(uuid: Uuid, text: string): void {
    writeUuid(uuid, this.#uuids, this.count * UUID_BYTES);
    if (text.length > CHARACTERS_MAX) this.#unhashed.push(this.count);
    else this.#addFilter(gramsOf(text));
    this.count += 1;
  }

  /** Returns the sorted numbers of the texts that may contain one spelling of every word. */
  find(words: SoughtGrams): Uint16Array {
    const found = [...this.#unhashed];
    for (const block of this.#blocks)
      for (let left = matchingTexts(block, words); left !== 0; left &= left - 1)
        found.push(block.texts[31 - Math.clz32(left & -left)] as number);
    return new Uint16Array(found).sort();
  }

  /** Estimates the share of texts that `find` would return, from the first `blocksMax` blocks. */
  shareOf(words: SoughtGrams, blocksMax: number): number {
    let [found, tested] = [0, 0];
    for (const block of this.#blocks.slice(0, blocksMax)) {
      tested += block.texts.length;
      for (let left = matchingTexts(block, words); left !== 0; left &= left - 1) found += 1;
    }
    return tested === 0 ? 1 : found / tested;
  }

  #addFilter(grams: readonly number[]): void {
    const size = Math.min(Math.max(BITS_PER_GRAM * grams.length, FILTER_BITS.min), FILTER_BITS.max);
    const { bits, salt, shift, texts } = this.#openBlock(Math.clz32(size - 1));
    const own = 1 << texts.length;
    texts.push(this.count);
    for (const gram of grams)
      for (let round = 0, hash = gram ^ salt; round < HASHES; round += 1) {
        hash = mixed(hash);
        bits[hash >>> shift] = (bits[hash >>> shift] as number) | own;
      }
  }

  #openBlock(shift: number): Block {
    const newest = this.#blocks.findLast((block) => block.shift === shift);
    if (newest && newest.texts.length < BLOCK_TEXTS) return newest;
    const block = { shift, salt: mixed(this.count + 1), bits: new Int32Array(2 ** (32 - shift)), texts: [] };
    this.#blocks.push(block);
    this.bytes += block.bits.byteLength + BLOCK_OVERHEAD_BYTES;
    return block;
  }
}

/** Returns a bit for each text of the block that may contain the words. */
const matchingTexts = (block: Block, words: SoughtGrams): number => {
  let all = (-1 >>> (BLOCK_TEXTS - block.texts.length)) | 0;
  for (const spellings of words) {
    let any = 0;
    for (const grams of spellings) any |= textsWithGrams(block, grams, all);
    all = any;
  }
  return all;
};

const textsWithGrams = ({ bits, salt, shift }: Block, grams: readonly number[], among: number): number => {
  let left = among;
  for (let at = 0; at < grams.length && left !== 0; at += 1)
    for (let round = 0, hash = (grams[at] as number) ^ salt; round < HASHES; round += 1) {
      hash = mixed(hash);
      left &= bits[hash >>> shift] as number;
    }
  return left;
};

const mixed = (hash: number): number => Math.imul(hash ^ (hash >>> 15), 0x9e37_79b1);

/** The first character of Chinese, Japanese and Korean, where a word may have only one or two characters. */
const FIRST_WIDE = 0x2e80;
const SPACE = 0x20;

/** Hashes the trigrams of a folded text. The grams of any substring are among the grams of the whole text. */
export const gramsOf = (text: string): number[] => {
  const grams: number[] = [];
  for (let at = 0, first = 0, second = 0; at < text.length; at += 1) {
    const third = text.charCodeAt(at);
    if (third >= FIRST_WIDE) {
      grams.push(mixed(third));
      if (second > SPACE) grams.push(mixed(mixed(second) ^ third));
    } else if (first > SPACE && second > SPACE && third > SPACE)
      grams.push(mixed(mixed((first << 16) | second) ^ third));
    first = second;
    second = third;
  }
  return grams;
};
