/** Returns whether `value` is an object with named properties, and not an array, bytes, a `Map` or a promise. */
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" &&
  value !== null &&
  (RECORDS.has(Object.prototype.toString.call(value)) || isTagged(value));

/** A module namespace is treated as a record, because a module may export the attributes of a kind. */
const RECORDS: ReadonlySet<string> = new Set(["[object Object]", "[object Module]"]);

/** Accepts an object with a custom `Symbol.toStringTag`, provided that it has properties. */
const isTagged = (value: object): boolean =>
  !Array.isArray(value) && !ArrayBuffer.isView(value) && Object.keys(value).length > 0;
