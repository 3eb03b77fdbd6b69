import { BACKSLASH, CLOSE_ARRAY, CLOSE_OBJECT, COLON, COMMA, OPEN_ARRAY, OPEN_OBJECT, QUOTE } from "./characters.js";
import type { Json } from "./json.js";
import { JsonError, type JsonErrorCode } from "./json-error.js";
import { JSON_DEPTH_MAX, plainJson } from "./plain-json.js";

/**
 * Parses JSON (RFC 8259) and requires it to be I-JSON (RFC 7493): integers are exact, names are unique, and strings are
 * valid Unicode. By contrast, `JSON.parse` silently rounds numbers, overwrites duplicates, accepts unpaired surrogates,
 * and does not report the position of an error.
 *
 * @throws JsonError if the input is invalid
 */
export const parseJson = (text: string): Json => plainJson(text) ?? new JsonReader(text, false).document();

/**
 * Like `parseJson`, but keeps an integer beyond 2^53 - 1 exact by wrapping it as `$integer` or `$double` for
 * `valueFromJson`. Use it for input from users or other applications that will be passed on.
 *
 * @throws JsonError if the input is invalid
 */
export const parseTypedJson = (text: string): Json => plainJson(text) ?? new JsonReader(text, true).document();

const WORD = /true|false|null/y;
const NUMBER = /-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?/y;
const INTEGER_MIN = -(2n ** 63n);
const INTEGER_MAX = 2n ** 64n - 1n;
const LONE_SURROGATE = /\p{Surrogate}/u;

class JsonReader {
  #offset = 0;

  constructor(
    private readonly text: string,
    private readonly isTyped: boolean,
  ) {}

  document(): Json {
    const json = this.#value(0);
    if (!Number.isNaN(this.#peek())) throw this.#malformed("unexpected content after the JSON value");
    return json;
  }

  #value(depth: number): Json {
    switch (this.#peek()) {
      case QUOTE:
        return this.#string();
      case OPEN_OBJECT: {
        const object: Record<string, Json> = {};
        this.#members(CLOSE_OBJECT, depth, () => this.#member(object, depth + 1));
        return object;
      }
      case OPEN_ARRAY: {
        const array: Json[] = [];
        this.#members(CLOSE_ARRAY, depth, () => array.push(this.#value(depth + 1)));
        return array;
      }
      default:
        return this.#scalar();
    }
  }

  #members(close: number, depth: number, read: () => void): void {
    if (depth === JSON_DEPTH_MAX)
      throw this.#error("ambiguous_json", `nested more than ${JSON_DEPTH_MAX} levels deep`, this.#offset);
    this.#offset += 1;
    if (this.#peek() !== close)
      for (;;) {
        read();
        const next = this.#peek();
        if (next === close) break;
        if (next !== COMMA) throw this.#malformed(`expected a comma or ${String.fromCharCode(close)}`);
        this.#offset += 1;
      }
    this.#offset += 1;
  }

  #member(object: Record<string, Json>, depth: number): void {
    if (this.#peek() !== QUOTE) throw this.#malformed("expected a property name in double quotes");
    const start = this.#offset;
    const name = this.#string();
    if (Object.hasOwn(object, name))
      throw this.#error("ambiguous_json", `duplicate property name ${JSON.stringify(name)}`, start);
    if (this.#peek() !== COLON) throw this.#malformed("expected a colon");
    this.#offset += 1;
    const value = this.#value(depth);
    // Assigning to `__proto__` would set the prototype instead of creating a property.
    if (name !== "__proto__") object[name] = value;
    else Object.defineProperty(object, name, { value, enumerable: true, configurable: true, writable: true });
  }

  #string(): string {
    const start = this.#offset;
    let escaped = false;
    for (let index = start + 1; index < this.text.length; index += 1) {
      const code = this.text.charCodeAt(index);
      if (code === QUOTE) {
        this.#offset = index + 1;
        return escaped ? this.#unescape(start, index + 1) : this.text.slice(start + 1, index);
      }
      if (code < 0x20) throw this.#error("malformed_json", "a control character in a string must be escaped", index);
      if (code !== BACKSLASH) continue;
      escaped = true;
      index += 1;
    }
    throw this.#error("malformed_json", "unterminated string", start);
  }

  #unescape(start: number, end: number): string {
    let string: string;
    try {
      string = JSON.parse(this.text.slice(start, end)) as string;
    } catch {
      throw this.#error("malformed_json", "invalid escape sequence in string", start);
    }
    // Only an escape can produce an unpaired surrogate, because the input was decoded from valid UTF-8.
    if (!LONE_SURROGATE.test(string)) return string;
    throw this.#error("ambiguous_json", "unpaired surrogate in string", start);
  }

  #scalar(): Json {
    const start = this.#offset;
    const number = this.#take(NUMBER);
    if (number) return this.#number(number, start);
    const word = this.#take(WORD);
    if (word) return JSON.parse(word[0]) as Json;
    throw this.#malformed("expected a JSON value");
  }

  #number([literal, fraction, exponent]: RegExpExecArray, start: number): Json {
    const value = Number(literal);
    if (!Number.isFinite(value)) throw this.#error("ambiguous_json", `${literal} is too large for a number`, start);
    const isWritten = fraction === undefined && exponent === undefined;
    if (Number.isSafeInteger(value) || !Number.isInteger(value) || (!isWritten && !this.isTyped)) return value;
    if (!isWritten) return { $double: literal };
    const integer = BigInt(literal);
    const isStorable = integer >= INTEGER_MIN && integer <= INTEGER_MAX;
    if (this.isTyped && isStorable) return { $integer: literal };
    const reason = this.isTyped
      ? `exceeds 64 bits and would be rounded; quote it to keep every digit, or write ${value.toExponential()}`
      : `exceeds 2^53 - 1 and would be rounded; write it as {"$integer": "${literal}"}`;
    throw this.#error("unsafe_integer", `${literal} ${reason}`, start);
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#offset;
    const match = pattern.exec(this.text);
    if (match) this.#offset = pattern.lastIndex;
    return match;
  }

  /** Returns the code of the next character that is not white space, or NaN at the end of the input. */
  #peek(): number {
    for (;;) {
      const code = this.text.charCodeAt(this.#offset);
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return code;
      this.#offset += 1;
    }
  }

  #malformed(expectation: string): JsonError {
    const atEnd = this.#offset >= this.text.length;
    return this.#error(
      "malformed_json",
      atEnd ? `${expectation}, but reached the end of the input` : expectation,
      this.#offset,
    );
  }

  #error(code: JsonErrorCode, what: string, offset: number): JsonError {
    const before = this.text.slice(0, offset);
    const line = before.split("\n").length;
    const column = offset - before.lastIndexOf("\n");
    return new JsonError(code, `${what} (line ${line}, column ${column})`, offset, line, column, what);
  }
}
