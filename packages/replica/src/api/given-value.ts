import type { Value } from "@concordat/crdt";
import { dateOf, type GivenDate, isDate, textOfDate } from "./date-value.js";
import { isRecord } from "./is-record.js";
import { isTemporal, type TemporalInstant, type TemporalPlainDate, textOfTemporal } from "./temporal-value.js";

/**
 * A value that can be written. Dates are stored as strings. Arrays and objects may contain `null`, as in JSON. Object
 * members that are `undefined` are omitted. The members of an interface are checked only at run time.
 */
export type GivenValue =
  | Value
  | GivenDate
  | TemporalInstant
  | TemporalPlainDate
  | readonly (GivenValue | null)[]
  | { readonly [key: string]: GivenValue | null | undefined }
  | InterfaceValue;

/** An interface satisfies no index signature. This type accepts it, but no function, collection, promise or pattern. */
type InterfaceValue = object & {
  readonly [Symbol.hasInstance]?: never;
  readonly [Symbol.iterator]?: never;
  readonly [Symbol.toStringTag]?: never;
  readonly [Symbol.match]?: never;
};

/**
 * Converts dates and `Temporal` values to strings, and copies byte arrays from another realm into this one. Returns `given` itself if nothing
 * needs converting.
 *
 * @throws ReplicaError `invalid_change` for an invalid date.
 */
export const storedValue = <T>(given: T): T => {
  if (!isConverted(given)) return given;
  if (isDate(given)) return textOfDate(given) as T;
  if (isTemporal(given)) return textOfTemporal(given) as T;
  if (ArrayBuffer.isView(given)) return new Uint8Array(given as unknown as Uint8Array) as T;
  if (Array.isArray(given)) return given.map(storedValue) as T;
  return Object.fromEntries(Object.entries(given as object).map(([key, value]) => [key, storedValue(value)])) as T;
};

const isConverted = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return false;
  if (ArrayBuffer.isView(value)) return (value as Uint8Array)[Symbol.toStringTag] === "Uint8Array";
  return isDate(value) || isTemporal(value) || (Array.isArray(value) ? value : Object.values(value)).some(isConverted);
};

/** Converts the stored strings of a `date` attribute to `Date` objects. Other values are returned unchanged. */
export const withDates = (visible: Value): Value => {
  if (typeof visible === "string") return (dateOf(visible) as unknown as Value | undefined) ?? visible;
  if (Array.isArray(visible)) return visible.map(withDates);
  if (!isRecord(visible)) return visible;
  return Object.fromEntries(Object.entries(visible).map(([key, value]) => [key, withDates(value as Value)]));
};
