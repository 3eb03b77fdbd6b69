import { UUID_BYTES } from "@concordat/crdt";
import { malformed } from "./malformed.js";
import { isAscii, isWellFormedUtf8 } from "./utf8.js";
import { isSame, viewOf } from "./views.js";

const TWO_TO_THE_32 = 0x1_0000_0000;
/** The upper 32 bits of the greatest safe integer. */
const SAFE_HIGH_MAX = 0x1f_ffff;

/**
 * Reads canonical MessagePack one item at a time. Each method throws `Malformed` if the next item has a different type.
 * The reader never allocates memory based on the length in a header.
 */
export class WireReader {
  constructor(
    readonly bytes: Uint8Array,
    public at = 0,
    public end = bytes.length,
  ) {}

  /** Skips the next `length` bytes if they equal the bytes at `start`, and returns whether they did. */
  repeats(start: number, length: number): boolean {
    if (length < 4 || this.at + length > this.bytes.length) return false;
    const view = viewOf(this.bytes);
    if (!isSame(view, this.at, view, start, length)) return false;
    this.at += length;
    return true;
  }

  /** Returns the type byte of the next item without consuming it. */
  peek(): number {
    if (this.at >= this.end) malformed("the data is truncated", this.at);
    return this.bytes[this.at] as number;
  }

  /** Consumes the next item if it is nil, and returns whether it was. */
  nil(): boolean {
    if ((this.at < this.end ? this.bytes[this.at] : this.peek()) !== 0xc0) return false;
    this.at += 1;
    return true;
  }

  boolean(): boolean {
    const token = this.peek();
    if (token !== 0xc2 && token !== 0xc3) malformed("expected a boolean", this.at);
    this.at += 1;
    return token === 0xc3;
  }

  /** Reads an integer from 0 to 2^53 - 1. */
  integer(): number {
    const start = this.at;
    const token = start < this.end ? (this.bytes[start] as number) : this.peek();
    this.at += 1;
    if (token < 0x80) return token;
    switch (token) {
      case 0xcc:
        return this.#atLeast(0x80, this.unsigned(1), start);
      case 0xcd:
        return this.#atLeast(0x100, this.unsigned(2), start);
      case 0xce:
        return this.#atLeast(0x10000, this.unsigned(4), start);
      case 0xcf:
        return this.#atLeast(TWO_TO_THE_32, this.#safe64(start), start);
      default:
        return malformed("expected an integer from 0 to 2^53 - 1", start);
    }
  }

  /** Reads an array header and returns the number of elements. */
  array(): number {
    const start = this.at;
    // Every change ID and every register starts with a short array.
    const count = (this.bytes[start] as number) - 0x90;
    if (count >= 0 && count < 16 && start + count < this.end) {
      this.at = start + 1;
      return count;
    }
    return this.#items(this.#length(0x90, 16, 0xdc, 2, "an array"), 1, start);
  }

  /** Reads a map header and returns the number of keys. */
  map(): number {
    const start = this.at;
    const count = (this.bytes[start] as number) - 0x80;
    if (count >= 0 && count < 16 && start + 2 * count < this.end) {
      this.at = start + 1;
      return count;
    }
    return this.#items(this.#length(0x80, 16, 0xde, 2, "a map"), 2, start);
  }

  /** Reads a string, validates its UTF-8, and returns the offset of its content. The content ends at `at`. */
  text(): number {
    const start = this.at;
    const content = this.knownText();
    if (!isAscii(viewOf(this.bytes), content, this.at) && !isWellFormedUtf8(this.bytes, content, this.at))
      malformed("a string is not valid UTF-8", start);
    return content;
  }

  /** Reads a string like `text`, but skips the UTF-8 check because the string has already been validated. */
  knownText(): number {
    const start = this.at;
    const length = (this.bytes[start] as number) - 0xa0;
    if (length >= 0 && length < 32 && start + length < this.end) {
      this.at = start + 1 + length;
      return start + 1;
    }
    return this.#content(this.#length(0xa0, 32, 0xd9, 1, "a string"), start);
  }

  /** Reads binary data and returns the offset of its content. The content ends at `at`. */
  binary(): number {
    const start = this.at;
    return this.#content(this.#length(0, 0, 0xc4, 1, "binary"), start);
  }

  /** Reads binary data of exactly `length` bytes and returns the offset of its content. */
  binaryOf(length: number): number {
    const start = this.at;
    const token = this.peek();
    if (token < 0xc4 || token > 0xc6) malformed(`expected ${length} bytes of binary data`, start);
    const content = this.binary();
    if (this.at - content !== length)
      malformed(`expected ${length} bytes of binary data, but got ${this.at - content}`, start);
    return content;
  }

  uuid(): number {
    return this.binaryOf(UUID_BYTES);
  }

  /** Reads an unsigned big-endian integer of `byteCount` bytes. */
  unsigned(byteCount: 1 | 2 | 4): number {
    const { at, bytes } = this;
    if (byteCount > this.end - at) malformed("the data is truncated", at);
    this.at = at + byteCount;
    if (byteCount === 4) return unsigned32(bytes, at);
    return byteCount === 2 ? (bytes[at] as number) * 0x100 + (bytes[at + 1] as number) : (bytes[at] as number);
  }

  /**
   * Reads a length, which must be in its shortest form. A length below `fixedBelow` is encoded in the type byte itself,
   * as `fixed` plus the length. A larger length is encoded in `wideBytes` bytes after the type byte `wide`. Each
   * successive type code after `wide` doubles the width of the length field.
   */
  #length(fixed: number, fixedBelow: number, wide: number, wideBytes: 1 | 2, what: string): number {
    const start = this.at;
    const token = this.peek();
    this.at += 1;
    if (token >= fixed && token < fixed + fixedBelow) return token - fixed;
    const power = token - wide;
    const byteCount = wideBytes << power;
    if (power < 0 || power > 2 || byteCount > 4) return malformed(`expected ${what}`, start);
    const least = byteCount === wideBytes ? fixedBelow : byteCount === 2 ? 0x100 : 0x10000;
    return this.#atLeast(least, this.unsigned(byteCount as 1 | 2 | 4), start);
  }

  #content(length: number, start: number): number {
    const content = this.at;
    if (length > this.end - content) malformed(`a length of ${length} exceeds the remaining data`, start);
    this.at = content + length;
    return content;
  }

  #items(count: number, bytesEach: number, start: number): number {
    if (count * bytesEach > this.end - this.at)
      malformed(`an element count of ${count} exceeds the remaining data`, start);
    return count;
  }

  #safe64(start: number): number {
    const { at, bytes } = this;
    if (this.end - at < 8) malformed("the data is truncated", at);
    this.at = at + 8;
    const high = unsigned32(bytes, at);
    const low = unsigned32(bytes, at + 4);
    if (high > SAFE_HIGH_MAX) malformed("expected an integer from 0 to 2^53 - 1", start);
    return high * TWO_TO_THE_32 + low;
  }

  #atLeast(least: number, value: number, start: number): number {
    if (value < least) malformed("an integer or length is not in its shortest form", start);
    return value;
  }
}

const unsigned32 = (bytes: Uint8Array, at: number): number =>
  (bytes[at] as number) * 0x100_0000 +
  (((bytes[at + 1] as number) << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number));
