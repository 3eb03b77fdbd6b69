import type { EntryAttribute, EntryKind, Uuid, Value } from "@concordat/replica/portable";
import { MISSING, orderedValue, storedValue, visibleBy } from "@concordat/replica/portable/internal";
import { type CachedEntry, storedValueIn } from "./cache.js";

/*
 * A stored index is a tree whose keys consist of the sort key of each indexed attribute, and of the UUID. An entry has
 * a key for each element of a set or an array. The name of an index contains everything that its keys depend on. A tab
 * with another schema can therefore update the index, and cannot mistake it for one of its own.
 */

/** Follows each sort key within a key. */
export const SEPARATOR = "\x1f";

const UUID_LENGTH = 36;

type Rules = Pick<EntryAttribute["rules"], "merge" | "type">;

/** One attribute in the name of an index. `stored` is `null` for the area, and `absent` has the keys of the default. */
type Part = readonly [stored: string | null, rules: Rules, absent: readonly string[]];

/** An index that a kind declares. */
export interface DeclaredIndex {
  readonly name: string;
  readonly attributes: readonly EntryAttribute[];
}

export const declaredIndexesOf = (kind: EntryKind, areaAttribute: string): DeclaredIndex[] => {
  const partOf = ({ default: instead, rules: { merge, type }, stored, visible }: EntryAttribute): Part => [
    stored === areaAttribute ? null : stored,
    // Reads do not run validators.
    { merge, type: typeof type === "string" ? type : undefined } as Rules,
    sortKeysOf(instead === undefined ? instead : visible(instead)),
  ];
  return [...kind.attributes.values()]
    .flatMap(({ name, rules }) => [
      ...(rules.index || rules.ordered || rules.unique || rules.uniqueWith || rules.reference ? [[name]] : []),
      ...(rules.indexWith ? [[name, ...rules.indexWith]] : []),
    ])
    .map((names) => names.flatMap((name) => kind.attributes.get(name) ?? []))
    .map((attributes) => ({ name: JSON.stringify(attributes.map(partOf)), attributes }));
};

/** Returns a function that computes the keys of an entry in the index with this name. */
export const indexKeysBy = (name: string): ((row: CachedEntry) => string[]) => {
  const parts = (JSON.parse(name) as Part[]).map(([stored, rules, absent]) => ({
    stored,
    absent,
    visible: visibleBy(rules),
  }));
  return (row) => {
    let keys = [""];
    for (const { absent, stored, visible } of parts) {
      const value = storedValueIn(row, stored);
      const read = value === undefined ? value : visible(storedValue(value));
      const own = read === undefined ? absent : sortKeysOf(read);
      keys = keys.flatMap((start) => own.map((key) => start + key + SEPARATOR));
    }
    return keys.map((start) => start + row.uuid);
  };
};

/** Returns the UUID in a line of an index. */
export const uuidIn = (line: string): Uuid => line.slice(-UUID_LENGTH - 1, -1) as Uuid;

/** Converts a sort key to a string with the same order, and without control characters. */
export const textOfSortKey = (bytes: Uint8Array): string => {
  const codes: number[] = [];
  for (const byte of bytes)
    if (byte > 32) codes.push(byte);
    else codes.push(32, byte + 33);
  return String.fromCharCode(...codes);
};

export const sortKeyOf = (value: Value): string => textOfSortKey(orderedValue(value));

const sortKeysOf = (visible: Value | undefined): string[] => {
  const value = visible === undefined ? [] : storedValue(visible);
  if (!Array.isArray(value)) return [sortKeyOf(value)];
  return value.length > 0 ? [...new Set(value.map(sortKeyOf))] : [textOfSortKey(MISSING)];
};
