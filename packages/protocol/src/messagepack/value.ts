import type { Value, ValueBytes } from "@concordat/crdt";
import { DEPTH_MAX } from "../limits.js";
import { type ByteWriter, writtenBytes } from "./byte-writer.js";
import { malformed, shapeError } from "./malformed.js";
import { NULL_BYTES, takeValue } from "./read-value.js";
import { scanValue, VALUE_CONTAINERS_MAX } from "./scan-value.js";
import { compareUtf8, decodeText } from "./utf8.js";
import { WireReader } from "./wire-reader.js";

/**
 * Encodes `value` canonically, so that equal values have equal bytes. See `spec/protocol.md`, "Values".
 *
 * A bigint in the safe integer range is encoded as a number. Null is encoded as a reserved byte sequence. Object
 * properties that are `undefined` are omitted, as in JSON.
 *
 * @param where The name of the value in error messages, which is followed by a path: `attributes.tags[3]`.
 * @throws ProtocolError `shape` for `undefined` anywhere else, a non-finite number, a bigint beyond 64 bits, a lone
 * surrogate, a function, a symbol, an object that is not plain, too many arrays and objects, or nesting deeper than
 * `depthMax`.
 *
 * @example
 * ```ts
 * import { decodeValue, encodeValue } from "@concordat/protocol";
 *
 * const bytes = encodeValue({ title: "Hello", tags: ["new"] });
 * console.log(decodeValue(bytes)); // { tags: [ 'new' ], title: 'Hello' }
 * ```
 */
export const encodeValue = (value: Value, where = "", depthMax: number = DEPTH_MAX): ValueBytes => {
  const encoder = typeof value === "object" ? new ValueEncoder(depthMax) : SCALAR_ENCODER;
  try {
    return writtenBytes((writer) => encoder.write(writer, value, 0));
  } catch (error) {
    throw shapeError(error, () => (where + encoder.path).replace(/^\./, ""), "caller");
  }
};

/**
 * Decodes a value. The result shares no memory with `bytes`. Integers outside the safe range become bigints. Objects
 * are plain, and every key is an own property, including `__proto__`.
 *
 * @throws ProtocolError `shape` unless `bytes` are the canonical encoding of a value.
 */
export const decodeValue = (bytes: Uint8Array, depthMax: number = DEPTH_MAX): Value => {
  try {
    const scanner = new WireReader(bytes);
    scanValue(scanner, depthMax);
    if (scanner.at !== bytes.length) malformed("the value is followed by trailing bytes", scanner.at);
  } catch (error) {
    throw shapeError(error, () => "value", "peer");
  }
  return takeValue(new WireReader(bytes));
};

/**
 * Decodes a value without validating it. Use this only for bytes that have passed `decodeValue` or are part of a
 * validated entry. The behavior for other bytes is undefined.
 *
 * @internal
 */
export const readValue = (bytes: Uint8Array): Value => {
  // Most values that are read on their own are short strings, such as the name of a kind.
  if (bytes.length <= 32 && bytes[0] === 0xa0 + bytes.length - 1) return decodeText(bytes, 1, bytes.length);
  if (bytes[0] === 0xd9 && bytes[1] === bytes.length - 2 && bytes.length >= 34)
    return decodeText(bytes, 2, bytes.length);
  try {
    return takeValue(new WireReader(bytes));
  } catch (error) {
    throw shapeError(error, () => "value", "peer");
  }
};

class ValueEncoder {
  #containers = 0;
  /** The current key or index at each depth. */
  readonly #keys: (string | number)[] = [];
  #depth = 0;

  constructor(private readonly depthMax: number) {}

  /** The path to the element that is being encoded, such as `[3].name`. */
  get path(): string {
    const steps = this.#keys.slice(0, this.#depth);
    return steps.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`)).join("");
  }

  write(writer: ByteWriter, value: unknown, depth: number): void {
    switch (typeof value) {
      case "string":
        writer.text(value);
        break;
      case "number":
        writeNumber(writer, value);
        break;
      case "bigint":
        writeBigInt(writer, value);
        break;
      case "boolean":
        writer.boolean(value);
        break;
      case "object":
        this.#writeObject(writer, value, depth);
        break;
      default:
        malformed(`${typeof value} cannot be stored`);
    }
  }

  #writeObject(writer: ByteWriter, value: object | null, depth: number): void {
    if (value === null) writer.binary(NULL_BYTES);
    else if (isBytes(value)) writer.binary(value);
    else this.#writeContainer(writer, value, depth);
  }

  #writeContainer(writer: ByteWriter, value: object, depth: number): void {
    if (depth >= this.depthMax) malformed(`the value is nested deeper than ${this.depthMax} levels`);
    this.#containers += 1;
    if (this.#containers > VALUE_CONTAINERS_MAX)
      malformed(`the value contains more than ${VALUE_CONTAINERS_MAX} arrays and objects`);
    if (Array.isArray(value)) this.#writeArray(writer, value, depth);
    else if (isPlainObject(value)) this.#writePlainObject(writer, value, depth);
    else
      malformed(
        `${value.constructor?.name || "this object"} cannot be stored, because only plain objects are supported`,
      );
  }

  #writeArray(writer: ByteWriter, values: readonly unknown[], depth: number): void {
    writer.array(values.length);
    for (let index = 0; index < values.length; index += 1) {
      this.#enter(index, depth);
      this.write(writer, values[index], depth + 1);
    }
    this.#depth = depth;
  }

  #writePlainObject(writer: ByteWriter, object: Readonly<Record<string, unknown>>, depth: number): void {
    const keys = Object.keys(object)
      .filter((key) => object[key] !== undefined)
      .sort(compareUtf8);
    writer.map(keys.length);
    for (const key of keys) {
      this.#enter(key, depth);
      writer.text(key);
      this.write(writer, object[key], depth + 1);
    }
    this.#depth = depth;
  }

  #enter(key: string | number, depth: number): void {
    this.#keys[depth] = key;
    this.#depth = depth + 1;
  }
}

/** Only arrays and objects change the state of an encoder. */
const SCALAR_ENCODER = /* @__PURE__ */ new ValueEncoder(0);

const writeNumber = (writer: ByteWriter, value: number): void => {
  if (!Number.isFinite(value)) malformed(`${value} cannot be stored, because numbers must be finite`);
  if (Number.isSafeInteger(value)) writer.integer(value);
  else writer.float64(value);
};

const INT64_MIN = -(2n ** 63n);
const UINT64_MAX = 2n ** 64n - 1n;

const writeBigInt = (writer: ByteWriter, value: bigint): void => {
  if (value < INT64_MIN || value > UINT64_MAX)
    malformed(`${value} cannot be stored, because integers must fit into 64 bits`);
  if (value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER) writer.integer(Number(value));
  else writer.bigInteger(value);
};

/** Detects a `Uint8Array` by its string tag, so that arrays from other JavaScript realms are accepted. */
const isBytes = (value: object): value is Uint8Array =>
  ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === "Uint8Array";

/** Returns whether a value is an object literal from any realm, or an object without a prototype. */
const isPlainObject = (value: object): value is Record<string, unknown> => {
  const prototype: object | null = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};
