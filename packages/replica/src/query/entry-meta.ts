import type { Value } from "@concordat/crdt";
import { uuidArgument } from "../api/arguments.js";
import { dateOf, instantText } from "../api/date-value.js";
import type { Entry } from "../api/entry.js";
import { storedValue } from "../api/given-value.js";
import type { MetaWhere } from "../api/query.js";
import { ReplicaError } from "../api/replica-error.js";

/** The entry metadata fields that a query can filter and sort by. */
export type MetaField = keyof MetaWhere;

export const META_FIELDS: readonly MetaField[] = ["uuid", "createdAt", "modifiedAt"];

export const isMetaField = (name: unknown): name is MetaField => META_FIELDS.includes(name as MetaField);

/** Returns the name of a field in plans and error messages. */
export const metaName = (field: MetaField): string => `@${field}`;

/** Returns an entry's UUID, or one of its timestamps in microseconds. */
export const metaValue = (entry: Entry, field: MetaField): Value => (field === "uuid" ? entry.uuid : entry[field].ts);

/**
 * Converts an operand to the form that `metaValue` returns.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const metaOperand = (field: MetaField, given: unknown): Value => {
  if (field === "uuid") return uuidArgument(given);
  const text = storedValue(given);
  const date = dateOf(instantText(text) ?? "");
  if (date === undefined)
    throw new ReplicaError(
      "invalid_argument",
      `${field} must be compared with a time, but got ${typeof text === "string" ? JSON.stringify(text.slice(0, 60)) : `a value of type ${typeof text}`}. Use a complete time with an offset, such as "2026-01-31T09:00Z".`,
    );
  // A `Date` has only millisecond precision.
  const [, micros = ""] = /\.\d{3}(\d{1,3})/.exec(text as string) ?? [];
  return 1_000 * date.getTime() + Number(micros.padEnd(3, "0"));
};
