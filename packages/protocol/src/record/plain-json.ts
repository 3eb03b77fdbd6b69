import { UUID_BYTES, type Value } from "@concordat/crdt";
import { Malformed } from "../messagepack/malformed.js";
import { takeValue } from "../messagepack/read-value.js";
import { isText } from "../messagepack/token.js";
import { decodeText } from "../messagepack/utf8.js";
import { viewOf } from "../messagepack/views.js";
import type { WireReader } from "../messagepack/wire-reader.js";
import { ENTRY_UUID_OFFSET } from "./entry-record.js";
import { PlainRecord } from "./plain-record.js";
import { takeRemovalStamp } from "./removal-stamp.js";

/** The creation and last modification time of a plain entry, in microseconds since the Unix epoch. */
export interface PlainTimes {
  readonly createdMicros: number;
  readonly modifiedMicros: number;
}

const BLOCK_BYTES = 64 * 1024;
/** A UTF-16 code unit takes at most three bytes in UTF-8. */
const UNIT_BYTES_MAX = 3;

const encoder = new TextEncoder();

/**
 * Writes JSON as UTF-8, and converts plain entries directly from their record bytes. Decoding their values first would
 * take twice the CPU time.
 */
export class PlainJson {
  readonly #jsonOf: (value: Value) => string;
  #bytes = new Uint8Array(BLOCK_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #at = 0;

  /** @param jsonOf Serializes any value. It is not called for strings, booleans, unsigned 32-bit integers or arrays. */
  constructor(jsonOf: (value: Value) => string) {
    this.#jsonOf = jsonOf;
  }

  /** The number of bytes written since the last `take`. */
  get length(): number {
    return this.#at;
  }

  /** Returns a copy of the bytes written so far, and resets the writer. */
  take(): Uint8Array {
    const taken = this.#bytes.slice(0, this.#at);
    this.#at = 0;
    return taken;
  }

  /** Truncates the output to its first `length` bytes. */
  cut(length: number): void {
    this.#at = length;
  }

  /** Writes a string of JSON verbatim. */
  raw(json: string): void {
    const { length } = json;
    this.#reserve(UNIT_BYTES_MAX * length);
    const bytes = this.#bytes;
    const start = this.#at;
    for (let index = 0; index < length; index += 1) {
      const unit = json.charCodeAt(index);
      if (unit >= 0x80) {
        this.#at = start + encoder.encodeInto(json, bytes.subarray(start)).written;
        return;
      }
      bytes[start + index] = unit;
    }
    this.#at = start + length;
  }

  /** Writes a short piece of UTF-8 JSON verbatim. */
  piece(json: Uint8Array): void {
    this.#reserve(json.length);
    const bytes = this.#bytes;
    const start = this.#at;
    for (let index = 0; index < json.length; index += 1) bytes[start + index] = json[index] as number;
    this.#at = start + json.length;
  }

  /** Writes the UUID of the record that starts at `start` as a JSON string. */
  uuid(bytes: Uint8Array, start: number): void {
    this.#reserve(UUID_TEXT_LENGTH + 2);
    const target = this.#bytes;
    let at = this.#at;
    target[at++] = QUOTE;
    for (let index = 0; index < UUID_BYTES; index += 1) {
      if (index === 4 || index === 6 || index === 8 || index === 10) target[at++] = HYPHEN;
      const byte = bytes[start + ENTRY_UUID_OFFSET + index] as number;
      target[at++] = hexadecimalDigit(byte >> 4);
      target[at++] = hexadecimalDigit(byte & 0xf);
    }
    target[at++] = QUOTE;
    this.#at = at;
  }

  /**
   * Writes the attributes of the validated record between `start` and `end` as a JSON object.
   *
   * @returns `undefined` if the entry is not plain, has an attribute name that starts with a digit (JavaScript objects
   * may reorder such keys), or is corrupt. Partial output may have been written in that case.
   */
  attributes(bytes: Uint8Array, start: number, end: number): PlainTimes | undefined {
    try {
      return this.#attributes(bytes, start, end);
    } catch (error) {
      if (error instanceof Malformed) return undefined;
      throw error;
    }
  }

  #attributes(bytes: Uint8Array, start: number, end: number): PlainTimes | undefined {
    const entry = new PlainRecord(bytes, start, end);
    const { reader, micros: createdMicros } = entry;
    let modifiedMicros = createdMicros;
    const objectAt = this.#at;
    const count = entry.attributes();
    if (count === undefined) return undefined;
    for (let left = count; left > 0; left -= 1) {
      const name = entry.next();
      const removal = name ? undefined : takeRemovalStamp(reader)?.[0];
      if (removal) {
        modifiedMicros = Math.max(modifiedMicros, removal.micros);
        continue;
      }
      if (name === undefined || !entry.hasValue || isDigit(name.units[0])) return undefined;
      this.piece(name.member);
      modifiedMicros = Math.max(modifiedMicros, entry.micros);
      this.#value(reader, viewOf(bytes));
      entry.end();
    }
    if (this.#at === objectAt) this.#byte(OPEN_OBJECT);
    // Every member was written with a leading comma, so replace the first comma with the opening brace.
    this.#bytes[objectAt] = OPEN_OBJECT;
    this.#byte(CLOSE_OBJECT);
    return reader.at === end ? { createdMicros, modifiedMicros } : undefined;
  }

  #value(reader: WireReader, view: DataView): void {
    const token = reader.peek();
    if (isText(token)) this.#text(reader, view);
    else if (token < 0x80 || (token >= 0xcc && token <= 0xce)) this.raw(String(reader.integer()));
    else if (token === 0xc2 || token === 0xc3) this.raw(String(reader.boolean()));
    else if (token >> 4 === 0x9 || token === 0xdc || token === 0xdd) this.#array(reader, view);
    else this.raw(this.#jsonOf(takeValue(reader)));
  }

  #array(reader: WireReader, view: DataView): void {
    this.#byte(OPEN_ARRAY);
    for (let left = reader.array(); left > 0; left -= 1) {
      this.#value(reader, view);
      if (left > 1) this.#byte(COMMA);
    }
    this.#byte(CLOSE_ARRAY);
  }

  #text(reader: WireReader, view: DataView): void {
    const start = reader.knownText();
    if (!this.#plainText(view, start, reader.at)) this.raw(JSON.stringify(decodeText(reader.bytes, start, reader.at)));
  }

  /** Copies valid UTF-8 as a JSON string, four bytes at a time. Returns `false` if any byte may need escaping. */
  #plainText(view: DataView, start: number, end: number): boolean {
    this.#reserve(end - start + 2);
    const target = this.#view;
    let at = this.#at;
    target.setUint8(at++, QUOTE);
    let from = start;
    for (; from + 4 <= end; from += 4) {
      const four = view.getInt32(from);
      if (mayNeedEscape(four)) return false;
      target.setInt32(at, four);
      at += 4;
    }
    for (; from < end; from += 1) {
      const one = view.getUint8(from);
      if (mayNeedEscape(one | FILLING)) return false;
      target.setUint8(at++, one);
    }
    target.setUint8(at++, QUOTE);
    this.#at = at;
    return true;
  }

  #byte(byte: number): void {
    this.#reserve(1);
    this.#bytes[this.#at++] = byte;
  }

  #reserve(count: number): void {
    const needed = this.#at + count;
    if (needed <= this.#bytes.length) return;
    const bytes = new Uint8Array(2 * needed);
    bytes.set(this.#bytes.subarray(0, this.#at));
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

const QUOTE = 0x22;
const COMMA = 0x2c;
const HYPHEN = 0x2d;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

const UUID_TEXT_LENGTH = 36;

const hexadecimalDigit = (value: number): number => (value < 10 ? 0x30 : 0x57) + value;

/** Three letters that do not need escaping, used to pad a single byte to a 32-bit word. */
const FILLING = 0x61616100;

/**
 * Returns whether any of four bytes may be a control character, a quote or a backslash. The subtraction sets the
 * highest bit only for such a byte, and possibly for its neighbor. See S. E. Anderson, "Bit Twiddling Hacks",
 * "Determine if a word has a byte less than n".
 */
const mayNeedEscape = (four: number): boolean => {
  const quotes = four ^ 0x22222222;
  const backslashes = four ^ 0x5c5c5c5c;
  const found =
    ((four - 0x20202020) & ~four) | ((quotes - 0x01010101) & ~quotes) | ((backslashes - 0x01010101) & ~backslashes);
  return (found & 0x80808080) !== 0;
};

/** Names that start with a digit may be array indexes, which JavaScript objects list first, in numeric order. */
const isDigit = (unit: number | undefined): boolean => unit !== undefined && unit >= 0x30 && unit < 0x3a;
