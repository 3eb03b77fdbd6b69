import { parseUuid } from "@concordat/crdt";
import { storedDateText } from "./date-value.js";
import type { AttributeChange } from "./entry.js";
import { storedValue } from "./given-value.js";
import { isRecord } from "./is-record.js";
import { ReplicaError } from "./replica-error.js";
import type { AttributeSchema } from "./schema.js";
import { answered, type StandardSchema } from "./standard-schema.js";

/** Converts a register's value, an element of a set, or the value of a map's `key`. */
export type ConvertPart = (type: StandardSchema, part: unknown, key?: string) => unknown;

/**
 * Converts a change to its stored form. Dates become strings, dates and UUIDs are normalized, and a validator's output
 * replaces its input.
 *
 * @throws ReplicaError `invalid_change` for `null` as a value or inside a set or map, unless the type is `"json"` or a
 * validator.
 */
export const storedChange = (
  change: AttributeChange | null,
  { type, merge }: AttributeSchema = {},
  convert: ConvertPart = answered,
): AttributeChange => {
  // The cast is needed because the type of stored values does not include null.
  const stored = storedValue(change) as AttributeChange;
  if (type === "json") return stored;
  if (typeof type === "object" || typeof type === "function")
    return ofParts(stored, merge, (one, key) => storedValue(convert(type, one, key)));
  if (stored === null || ((merge === "set" || merge === "map") && holdsNull(stored)))
    throw new ReplicaError(
      "invalid_change",
      'null is not allowed. Omit the value, write undefined to remove it, or give the attribute `type: "json"`.',
    );
  if (type !== "date" && type !== "uuid") return stored;
  const textOf = type === "date" ? storedDateText : uuidText;
  return ofParts(stored, merge, (one) => (typeof one === "string" ? textOf(one) : one));
};

const holdsNull = (value: unknown): boolean =>
  value === null ||
  (Array.isArray(value) ? value.some(holdsNull) : isRecord(value) && Object.values(value).some(holdsNull));

/**
 * Applies `convert` to a register's value, each element of a set, or each value of a map. It also handles changes such
 * as `{ add, remove }`. Arrays in a change to a map are left alone, because they list keys.
 */
const ofParts = <T>(
  change: T,
  merge: AttributeSchema["merge"],
  convert: (part: unknown, key?: string) => unknown,
): T => {
  if (merge !== "set" && merge !== "map") return convert(change) as T;
  if (Array.isArray(change)) return (merge === "set" ? change.map((one) => convert(one)) : change) as T;
  if (!isRecord(change)) return convert(change) as T;
  return Object.fromEntries(
    Object.entries(change).map(([key, one]) => [
      key,
      typeof one === "object" ? ofParts(one, merge, convert) : convert(one, key),
    ]),
  ) as T;
};

const uuidText = (text: string): string => parseUuid(text) ?? text;
