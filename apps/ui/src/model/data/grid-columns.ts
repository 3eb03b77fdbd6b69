import type { EntryJson, SchemaJson } from "@concordat/http-api/json";
import { type Column, labelNameOf } from "./columns.js";
import { ownValue, shownValue } from "./value.js";

type Rows = readonly Pick<EntryJson, "uuid" | "attributes">[];

/**
 * Returns the attribute that provides the label for most rows. If the rows are of mixed kinds, the attribute must
 * provide the label for every row.
 */
export const namingAttribute = (rows: Rows, schema: SchemaJson, areMixed = false): string | undefined => {
  const names = rows.map(({ attributes }) => labelNameOf(attributes, schema));
  const counts = new Map(names.map((name) => [name, names.filter((other) => other === name).length]));
  const [name, count = 0] = [...counts].sort(([, one], [, other]) => other - one)[0] ?? [];
  return (areMixed ? count === rows.length : count * 2 > rows.length) ? name : undefined;
};

/** The number of columns that are shown by default. */
export const SHOWN_AT_FIRST = 12;
const LONG_CHARACTERS = 60;

/**
 * Returns the default columns. Prefers attributes that are indexed or constrained, and attributes that have a short
 * value in most entries.
 */
export const firstColumns = (columns: readonly Column[], rows: Rows): ReadonlySet<string> => {
  const usefulness = ({ name, rules = { merge: "" } }: Column): number => {
    const values = rows.flatMap(({ attributes }) => ownValue(attributes, name) ?? []);
    const long = values.filter((value) => shownValue(value).text.length > LONG_CHARACTERS).length;
    const isRuled = [rules.ordered, rules.reference, rules.unique, rules.index, rules.required].includes(true);
    return (isRuled ? 1 : 0) + (values.length - long) / Math.max(1, rows.length);
  };
  const ranked = columns
    .map((column) => ({ column, rank: usefulness(column) }))
    .sort((one, other) => other.rank - one.rank);
  return new Set(ranked.slice(0, SHOWN_AT_FIRST).map(({ column }) => column.name));
};

/** Updates the rows without reordering them. New rows are appended, and removed rows stay in place. */
export const heldRows = (before: readonly EntryJson[], now: readonly EntryJson[]): readonly EntryJson[] => {
  const latest = new Map(now.map((entry) => [entry.uuid, entry]));
  const known = new Set(before.map(({ uuid }) => uuid));
  return [...before.map((entry) => latest.get(entry.uuid) ?? entry), ...now.filter(({ uuid }) => !known.has(uuid))];
};
