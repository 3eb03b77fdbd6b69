import { malformed } from "./malformed.js";
import { hasLoneSurrogate } from "./utf8.js";

/**
 * Results share blocks of this size, because allocating a buffer per record would cost more than writing the record.
 */
const BLOCK_BYTES = 64 * 1024;
/** The largest header consists of a type byte and a 32-bit length. */
const HEADER_BYTES_MAX = 5;
const TWO_TO_THE_32 = 0x1_0000_0000;
/** For strings up to this length, a loop is faster than calling the encoder. */
const SHORT_TEXT_LENGTH = 64;
/** For copies of up to this many bytes, a loop is faster than creating a view and copying it. */
const SHORT_COPY_BYTES = 64;
/** The same limit for copying a whole array, which needs no view. */
const SHORT_ARRAY_BYTES = 8;

const encoder = new TextEncoder();

let spare: ByteWriter | undefined;

/**
 * Calls `write` and returns the bytes that it wrote. The caller owns the result. `write` must not keep a reference to
 * the shared writer.
 */
export const writtenBytes = (write: (writer: ByteWriter) => void): Uint8Array => {
  // Mark the shared writer as in use, because a getter on the value being encoded may encode another value.
  const writer = spare ?? new ByteWriter();
  spare = undefined;
  try {
    write(writer);
    return writer.take();
  } finally {
    writer.drop();
    spare = writer;
  }
};

/** Writes MessagePack in its shortest forms into a growing buffer. */
export class ByteWriter {
  #bytes = new Uint8Array(BLOCK_BYTES);
  #buffer = this.#bytes.buffer;
  #view = new DataView(this.#buffer);
  /** The offset at which the current result starts. Earlier bytes have already been returned to callers. */
  #start = 0;
  #at = 0;

  /** The number of bytes written since the last `take`. */
  get length(): number {
    return this.#at - this.#start;
  }

  take(): Uint8Array {
    const taken = new Uint8Array(this.#buffer, this.#start, this.#at - this.#start);
    this.#start = this.#at;
    return taken;
  }

  /** Discards the bytes written since the last `take`. */
  drop(): void {
    this.#at = this.#start;
  }

  nil(): void {
    this.#byte(0xc0);
  }

  boolean(value: boolean): void {
    this.#byte(value ? 0xc3 : 0xc2);
  }

  /** Writes `value`, which must be a safe integer. */
  integer(value: number): void {
    this.#reserve(9);
    if (value >= 0) this.#unsigned(value);
    else this.#negative(value);
  }

  /** Writes a non-negative integer. Throws `Malformed` unless `value` is an integer from 0 to 2^53 - 1. */
  count(value: number): void {
    if (!(Number.isSafeInteger(value) && value >= 0))
      malformed(`expected an integer from 0 to 2^53 - 1, but got ${value}`);
    this.#reserve(9);
    this.#unsigned(value);
  }

  /** Writes `value`, which must be outside the safe integer range and fit into 64 bits. */
  bigInteger(value: bigint): void {
    this.#byte(value < 0n ? 0xd3 : 0xcf);
    this.#reserve(8);
    this.#view.setBigUint64(this.#at, BigInt.asUintN(64, value));
    this.#at += 8;
  }

  float64(value: number): void {
    this.#byte(0xcb);
    this.#reserve(8);
    this.#view.setFloat64(this.#at, value);
    this.#at += 8;
  }

  array(count: number): void {
    // Every change ID and every register starts with a short array.
    if (count < 16 && this.#at < this.#bytes.length) this.#bytes[this.#at++] = 0x90 | count;
    else this.#header(count, 0x90, 16, undefined, 0xdc);
  }

  map(count: number): void {
    if (count < 16 && this.#at < this.#bytes.length) this.#bytes[this.#at++] = 0x80 | count;
    else this.#header(count, 0x80, 16, undefined, 0xde);
  }

  /** Writes a string. Throws `Malformed` if it contains a lone surrogate. */
  text(text: string): void {
    if (text.length <= SHORT_TEXT_LENGTH && this.#shortAscii(text)) return;
    if (hasLoneSurrogate(text)) malformed("the string contains a lone surrogate");
    this.#reserve(HEADER_BYTES_MAX + text.length * 3);
    const start = this.#at;
    const content = start + HEADER_BYTES_MAX;
    const { written } = encoder.encodeInto(text, this.#bytes.subarray(content));
    this.#header(written, 0xa0, 32, 0xd9, 0xda);
    if (this.#at !== content) this.#bytes.copyWithin(this.#at, content, content + written);
    this.#at += written;
  }

  binary(bytes: Uint8Array): void {
    this.#header(bytes.length, 0, 0, 0xc4, 0xc5);
    this.raw(bytes);
  }

  /** Copies bytes that are already encoded as MessagePack. */
  raw(bytes: Uint8Array, start = 0, end = bytes.length): void {
    const length = end - start;
    if (length > this.#bytes.length - this.#at) this.#reserve(length);
    const target = this.#bytes;
    const at = this.#at;
    if (length === bytes.length && length > SHORT_ARRAY_BYTES) target.set(bytes, at);
    else if (length > SHORT_COPY_BYTES) target.set(bytes.subarray(start, end), at);
    else for (let index = 0; index < length; index += 1) target[at + index] = bytes[start + index] as number;
    this.#at += length;
  }

  /** Writes one byte for each character of `text`, without a header. */
  latin1(text: string): void {
    const { length } = text;
    this.#reserve(length);
    const target = this.#bytes;
    const at = this.#at;
    for (let index = 0; index < length; index += 1) target[at + index] = text.charCodeAt(index);
    this.#at += length;
  }

  /** Writes a part of the current result again. */
  repeat(start: number, end: number): void {
    this.raw(this.#bytes, this.#start + start, this.#start + end);
  }

  #shortAscii(text: string): boolean {
    const { length } = text;
    this.#reserve(HEADER_BYTES_MAX + length);
    const bytes = this.#bytes;
    const content = this.#at + (length < 32 ? 1 : 2);
    for (let index = 0; index < length; index += 1) {
      const unit = text.charCodeAt(index);
      if (unit >= 0x80) return false;
      bytes[content + index] = unit;
    }
    if (length < 32) bytes[this.#at] = 0xa0 | length;
    else {
      bytes[this.#at] = 0xd9;
      bytes[this.#at + 1] = length;
    }
    this.#at = content + length;
    return true;
  }

  /**
   * Writes a length in its shortest form: inside the type byte, or in 8 bits (if `code8` is given), 16 bits or 32 bits.
   */
  #header(count: number, fixed: number, fixedBelow: number, code8: number | undefined, code16: number): void {
    this.#reserve(HEADER_BYTES_MAX);
    if (count < fixedBelow) {
      this.#bytes[this.#at++] = fixed | count;
    } else if (code8 !== undefined && count < 0x100) {
      this.#bytes[this.#at++] = code8;
      this.#bytes[this.#at++] = count;
    } else if (count < 0x10000) {
      this.#bytes[this.#at++] = code16;
      this.#view.setUint16(this.#at, count);
      this.#at += 2;
    } else {
      this.#bytes[this.#at++] = code16 + 1;
      this.#view.setUint32(this.#at, count);
      this.#at += 4;
    }
  }

  #unsigned(value: number): void {
    const bytes = this.#bytes;
    if (value < 0x80) {
      bytes[this.#at++] = value;
    } else if (value < 0x100) {
      bytes[this.#at++] = 0xcc;
      bytes[this.#at++] = value;
    } else if (value < 0x10000) {
      bytes[this.#at++] = 0xcd;
      this.#view.setUint16(this.#at, value);
      this.#at += 2;
    } else if (value < TWO_TO_THE_32) {
      bytes[this.#at++] = 0xce;
      this.#view.setUint32(this.#at, value);
      this.#at += 4;
    } else {
      bytes[this.#at++] = 0xcf;
      this.#integer64(value);
    }
  }

  #negative(value: number): void {
    const bytes = this.#bytes;
    if (value >= -0x20) {
      bytes[this.#at++] = value;
    } else if (value >= -0x80) {
      bytes[this.#at++] = 0xd0;
      bytes[this.#at++] = value;
    } else if (value >= -0x8000) {
      bytes[this.#at++] = 0xd1;
      this.#view.setInt16(this.#at, value);
      this.#at += 2;
    } else if (value >= -0x8000_0000) {
      bytes[this.#at++] = 0xd2;
      this.#view.setInt32(this.#at, value);
      this.#at += 4;
    } else {
      bytes[this.#at++] = 0xd3;
      this.#integer64(value);
    }
  }

  #integer64(value: number): void {
    const high = Math.floor(value / TWO_TO_THE_32);
    this.#view.setInt32(this.#at, high);
    this.#view.setUint32(this.#at + 4, value - high * TWO_TO_THE_32);
    this.#at += 8;
  }

  #byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#at++] = value;
  }

  #reserve(count: number): void {
    if (count > this.#bytes.length - this.#at) this.#move(this.#at - this.#start + count);
  }

  /** Moves the current result to a new block of at least `needed` bytes. Large results get a block of their own. */
  #move(needed: number): void {
    const bytes = new Uint8Array(needed <= BLOCK_BYTES / 4 ? BLOCK_BYTES : 2 * needed);
    bytes.set(this.#bytes.subarray(this.#start, this.#at));
    this.#at -= this.#start;
    this.#start = 0;
    this.#bytes = bytes;
    this.#buffer = bytes.buffer;
    this.#view = new DataView(bytes.buffer);
  }
}
