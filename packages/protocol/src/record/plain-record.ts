import { UUID_BYTES } from "@concordat/crdt";
import { itemEnd } from "../messagepack/item-end.js";
import { decodeName } from "../messagepack/name-cache.js";
import { WireReader } from "../messagepack/wire-reader.js";
import { ENTRY_UUID_OFFSET, isMapOpening } from "./entry-record.js";
import { type AttributeName, takeRegisterName } from "./recurring-attributes.js";

/** The number of array elements in a register with a context, and in a register with siblings. */
const WITH_CONTEXT = 3;
const SIBLINGS = 4;

/**
 * Iterates over a validated record in the common "plain" form: a live entry without a UUID conflict, whose attributes
 * are registers with a single version. It decodes no values and allocates no object per attribute. For any other
 * record, the caller must decode the entry.
 */
export class PlainRecord {
  readonly reader: WireReader;
  /** The server index, timestamp (in microseconds) and offset of the most recently read change ID. */
  server = 0;
  micros = 0;
  changeIdAt = 0;
  /** Whether the most recently read attribute has a value. It is `false` if the value was removed. */
  hasValue = false;
  #changeIdBytes = 0;
  #place = 0;
  #hasContext = false;

  /** Starts reading a record, and reads its creation change ID. */
  constructor(bytes: Uint8Array, start = 0, end = bytes.length) {
    this.reader = new WireReader(bytes, start + ENTRY_UUID_OFFSET + UUID_BYTES, end);
    this.#changeId();
  }

  /** Returns the number of attributes, or `undefined` if the entry is deleted or has lost a UUID conflict. */
  attributes(): number | undefined {
    const { reader } = this;
    return reader.nil() && isMapOpening(reader.peek()) ? reader.map() : undefined;
  }

  /**
   * Reads the next attribute up to its value, after which the caller must call `end` or `value`. Returns `undefined`
   * without advancing if the attribute is not a register with a single version.
   */
  next(): AttributeName | undefined {
    const { reader } = this;
    const { at } = reader;
    const name = takeRegisterName(reader, this.#place);
    const parts = name === undefined ? SIBLINGS : reader.array();
    if (parts === SIBLINGS) {
      reader.at = at;
      return undefined;
    }
    this.#place += 1;
    this.#changeId();
    this.#hasContext = parts === WITH_CONTEXT;
    this.hasValue = parts > 1 && !reader.nil();
    return name;
  }

  /** Rewinds to `start`, the offset of the most recently read attribute. */
  back(start: number): void {
    if (this.reader.at > start) this.#place -= 1;
    this.reader.at = start;
  }

  /** Skips the value and the rest of the attribute, and returns the offset at which the value ends. */
  value(): number {
    const { reader } = this;
    const valueEnd = this.hasValue ? itemEnd(reader.bytes, reader.at, reader.end) : reader.at;
    reader.at = valueEnd;
    this.end();
    return valueEnd;
  }

  /** Skips the rest of an attribute whose value the caller has read. */
  end(): void {
    const { reader } = this;
    if (this.#hasContext) reader.at = itemEnd(reader.bytes, reader.at, reader.end);
  }

  /** Skips an attribute that `next` could not read, and returns its name. */
  other(): string {
    const { reader } = this;
    const name = this.otherName();
    reader.at = itemEnd(reader.bytes, reader.at, reader.end);
    return name;
  }

  /** Reads the name of an attribute that `next` could not read. The caller must then read the attribute's state. */
  otherName(): string {
    const { reader } = this;
    const start = reader.knownText();
    this.#place += 1;
    return decodeName(reader.bytes, start, reader.at);
  }

  /** Reads a change ID. Most attributes repeat the previous change ID, which is then not decoded again. */
  #changeId(): void {
    const { reader } = this;
    const { at } = reader;
    if (!reader.repeats(this.changeIdAt, this.#changeIdBytes)) {
      reader.array();
      this.server = reader.integer();
      this.micros = reader.integer();
      this.#changeIdBytes = reader.at - at;
    }
    this.changeIdAt = at;
  }
}
