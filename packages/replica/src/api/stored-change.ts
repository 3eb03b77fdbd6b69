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
 * Converts values to their stored form: dates to texts, dates and uuids to their normal form, and what a validator
 * answers. @throws ReplicaError `invalid_change` for a null that is no part of a JSON document.
 */
export const storedChange = (
  change: AttributeChange | null,
  { type, merge }: AttributeSchema = {},
  convert: ConvertPart = answered,
): AttributeChange => {
  // The type of what is stored names no null.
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
 * Maps a register's value, the elements of a set, or the values of a map; in a change of these, too. The arrays in a
 * change of a map hold keys.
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
