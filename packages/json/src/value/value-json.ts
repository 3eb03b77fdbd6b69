import type { Value } from "@concordat/crdt";
import { base64Of, bytesOfBase64 } from "@concordat/replica/portable";
import { setOwn } from "@concordat/replica/portable/internal";
import { isJsonObject, type Json, type JsonObject } from "./json.js";
import { pointerTo } from "./json-pointer.js";

/**
 * Values that JSON cannot represent are written as objects with a single tag property:
 *
 *     {"$bytes": "aGk="}                    bytes in base64 (base64url and missing padding are accepted too)
 *     {"$integer": "9223372036854775807"}   a 64-bit integer
 *     {"$double": "1e+20"}                  an integral number beyond 2^53 - 1 that is not an exact 64-bit integer
 *     {"$object": {"$bytes": 1}}            an object that would otherwise look like one of these
 *     {"$object": null}                     a null inside a JSON document (a plain null means no value)
 */
const TAGS = new Set(["$bytes", "$integer", "$double", "$object"]);

const INTEGER_MIN = -(2n ** 63n);
const INTEGER_MAX = 2n ** 64n - 1n;
const INTEGER = /^-?\d{1,20}$/;
const DOUBLE = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;
const BASE64 = /^[A-Za-z0-9+/_-]*={0,2}$/;

const NOT_A_VALUE = 'null is not a valid value. Omit it, or write a null inside a JSON document as {"$object": null}.';

/** The error for JSON that does not represent a valid attribute value. */
export class InvalidValue extends Error {
  override readonly name = "InvalidValue";

  constructor(
    /** The location in the request body, as a JSON pointer (RFC 6901). */
    readonly pointer: string,
    message: string,
  ) {
    super(message);
  }
}

/** Converts a value to JSON, using a tagged object if JSON cannot represent the value. */
export const valueToJson = (value: Value): Json => {
  // A typed schema returns `Date` objects.
  if ((value as unknown) instanceof Date) return (value as unknown as Date).toISOString();
  switch (typeof value) {
    case "string":
    case "boolean":
      return value;
    case "number":
      return numberToJson(value);
    case "bigint":
      return isSafe(value) ? Number(value) : { $integer: value.toString() };
    default:
      return containerToJson(value);
  }
};

/**
 * Converts JSON to a value. `pointer` is the location of `json`, for error messages.
 *
 * @throws InvalidValue for null, and for a tagged object with invalid content
 */
export const valueFromJson = (json: Json, pointer: string): Value => {
  if (json === null) throw new InvalidValue(pointer, NOT_A_VALUE);
  if (typeof json !== "object") return json;
  if (isArray(json)) return (json as readonly Json[]).map((item, index) => itemFromJson(item, pointer, index));
  const tag = tagOf(json);
  if (tag === undefined) return objectFromJson(json, pointer);
  return tagged(tag, json[tag] as Json, pointerTo(pointer, tag));
};

/** Returns whether `json` is a tagged object, such as `{"$bytes": …}`, that represents another type. */
export const isTagged = (json: JsonObject): boolean => tagOf(json) !== undefined;

const isArray = (value: unknown): value is readonly unknown[] => Array.isArray(value);

const isSafe = (value: bigint): boolean => BigInt.asIntN(54, value) === value && value !== -(2n ** 53n);

/** Tags large integral numbers, because this API would reject them as input if they were printed as plain integers. */
const numberToJson = (value: number): Json =>
  Number.isInteger(value) && !Number.isSafeInteger(value) ? { $double: String(value) } : value;

const containerToJson = (value: Exclude<Value, string | number | bigint | boolean> | null): Json => {
  if (value === null) return { $object: null };
  if (value instanceof Uint8Array) return { $bytes: base64Of(value) };
  if (isArray(value)) return (value as readonly Value[]).map(valueToJson);
  const object = mapMembers(value as Readonly<Record<string, Value>>, (member) => valueToJson(member));
  return isTagged(object) ? { $object: object } : object;
};

const tagOf = (json: JsonObject): string | undefined => {
  let only: string | undefined;
  for (const name in json) {
    if (only !== undefined) return undefined;
    only = name;
  }
  return only !== undefined && TAGS.has(only) ? only : undefined;
};

const tagged = (tag: string, content: Json, pointer: string): Value => {
  if (tag === "$object") {
    if (isJsonObject(content)) return objectFromJson(content, pointer);
    // The cast is needed because the `Value` type does not include null.
    if (content === null) return content as unknown as Value;
    throw new InvalidValue(pointer, "$object must be an object or null.");
  }
  if (typeof content !== "string") throw new InvalidValue(pointer, `${tag} must be a string.`);
  if (tag === "$bytes") return bytesOf(content, pointer);
  return tag === "$integer" ? integerOf(content, pointer) : doubleOf(content, pointer);
};

const bytesOf = (text: string, pointer: string): Uint8Array => {
  const digits = text.replace(/=+$/, "");
  if (!BASE64.test(text) || digits.length % 4 === 1) throw new InvalidValue(pointer, "$bytes must be valid base64.");
  return bytesOfBase64(digits);
};

const integerOf = (text: string, pointer: string): number | bigint => {
  const value = INTEGER.test(text) ? BigInt(text) : undefined;
  if (value === undefined || value < INTEGER_MIN || value > INTEGER_MAX) {
    throw new InvalidValue(pointer, `$integer must be a decimal integer from ${INTEGER_MIN} to ${INTEGER_MAX}.`);
  }
  return isSafe(value) ? Number(value) : value;
};

const doubleOf = (text: string, pointer: string): number => {
  const value = DOUBLE.test(text) ? Number(text) : Number.NaN;
  if (!Number.isFinite(value)) throw new InvalidValue(pointer, "$double must be a finite decimal number.");
  return value;
};

const objectFromJson = (json: JsonObject, pointer: string): Value =>
  mapMembers(json, (member, name) => itemFromJson(member, pointer, name));

/**
 * Converts a nested value. To save time, the JSON pointer is built only for objects, since most values are primitives.
 */
const itemFromJson = (json: Json, parent: string, token: string | number): Value =>
  typeof json === "object" ? valueFromJson(json, pointerTo(parent, token)) : json;

/** Maps the values of an object's properties. A property named `__proto__` remains an ordinary property. */
export const mapMembers = <From, To>(
  object: Readonly<Record<string, From>>,
  map: (member: From, name: string) => To,
): Record<string, To> => {
  const mapped: Record<string, To> = {};
  for (const name of Object.keys(object)) setOwn(mapped, name, map(object[name] as From, name));
  return mapped;
};
