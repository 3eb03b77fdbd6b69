import type { AttributeRulesJson, Json, JsonObject } from "@concordat/http-api/json";
import { formatBytes, formatTime } from "../quantity.js";
import { formatNumber } from "./number-text.js";

export type ValueType = "text" | "number" | "boolean" | "time" | "reference" | "bytes" | "list" | "map" | "json";

/** A value formatted for display, with its type. */
export interface ShownValue {
  readonly type: ValueType;
  readonly text: string;
}

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;
export const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

export const shownValue = (json: Json, rules?: AttributeRulesJson): ShownValue => {
  switch (typeof json) {
    case "string":
      if (rules?.reference === true) return { type: "reference", text: json };
      return isTime(json, rules) ? { type: "time", text: formatTime(json) } : { type: "text", text: json };
    case "number":
      return { type: "number", text: formatNumber(json) };
    case "boolean":
      return { type: "boolean", text: json ? "yes" : "no" };
    default:
      if (Array.isArray(json)) return { type: "list", text: json.map((one) => shownValue(one, rules).text).join(", ") };
      return json === null ? { type: "json", text: "null" } : shownObject(json as JsonObject);
  }
};

const isTime = (text: string, rules: AttributeRulesJson | undefined): boolean =>
  TIME.test(text) && (rules?.type ?? "date") === "date" && !Number.isNaN(Date.parse(text));

/**
 * Formats an object. A value that JSON cannot represent is encoded as an object with a single property, whose name
 * indicates the type.
 */
const shownObject = (json: JsonObject): ShownValue => {
  const { $bytes, $integer, $double } = json;
  if (isTagged(json)) {
    if (typeof $bytes === "string") return { type: "bytes", text: bytesText($bytes) };
    const number = $integer ?? $double;
    if (typeof number === "string") return { type: "number", text: number };
    return shownValue(json.$object as Json);
  }
  if (isFile(json)) return { type: "bytes", text: `${json.name} (${formatBytes(byteCountOf(json.bytes.$bytes))})` };
  const members = Object.entries(json).map(([name, value]) => `${name}: ${shownValue(value).text}`);
  return { type: "map", text: members.join(", ") };
};

/** The JSON form of a value with `type: "file"`. */
export type FileJson = { readonly name: string; readonly type: string; readonly bytes: { readonly $bytes: string } };

export const isFile = (json: Json): json is FileJson =>
  isObject(json) &&
  isObject(json.bytes) &&
  [json.name, json.type, json.bytes.$bytes].every((part) => typeof part === "string") &&
  Object.keys(json).length === 3;

const byteCountOf = (base64: string): number => Math.floor((base64.replace(/=+$/, "").length * 3) / 4);

const bytesText = (base64: string): string => {
  const count = byteCountOf(base64);
  return `${count} ${count === 1 ? "byte" : "bytes"}`;
};

export const isTagged = (json: JsonObject): boolean => {
  const names = Object.keys(json);
  return names.length === 1 && /^\$(bytes|integer|double|object)$/.test(names[0] as string);
};

/** Returns an object's own property, ignoring inherited properties such as `constructor`. */
export const ownValue = (object: JsonObject, name: string): Json | undefined =>
  Object.hasOwn(object, name) ? object[name] : undefined;

export const isObject = (json: Json | undefined): json is JsonObject =>
  typeof json === "object" && json !== null && !Array.isArray(json);

/** Compares two JSON values deeply, ignoring the order of object members. */
export const isEqual = (one: Json | undefined, other: Json | undefined): boolean => {
  if (one === other) return true;
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((item, at) => isEqual(item as Json, other[at] as Json));
  if (!isObject(one) || !isObject(other)) return false;
  const names = Object.keys(one);
  return (
    names.length === Object.keys(other).length &&
    names.every((name) => Object.hasOwn(other, name) && isEqual(one[name], other[name]))
  );
};

/** Returns a string that is the same for equal values. */
export const comparisonKey = (json: Json): string =>
  JSON.stringify(json, (_, part: Json) =>
    isObject(part) ? Object.fromEntries(Object.entries(part).sort(([one], [other]) => (one < other ? -1 : 1))) : part,
  );

/**
 * Returns the keys whose values differ between two objects. A value that is not an object is treated as an empty
 * object.
 */
export const changedKeys = (one: Json | undefined, other: Json | undefined): readonly string[] => {
  const [had, has] = [isObject(one) ? one : {}, isObject(other) ? other : {}];
  return [...new Set([...Object.keys(had), ...Object.keys(has)])].filter(
    (key) => !isEqual(ownValue(had, key), ownValue(has, key)),
  );
};
