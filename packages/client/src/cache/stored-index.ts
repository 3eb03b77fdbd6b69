import type { EntryAttribute, EntryKind, Uuid, Value } from "@concordat/replica/portable";
import {
  fieldOf,
  MISSING,
  orderedValue,
  storedValue,
  TEXT_VERSION,
  visibleBy,
} from "@concordat/replica/portable/internal";
import { isWithheldFrom } from "../api/withheld-values.js";
import { type CachedEntry, storedValueIn } from "./cache.js";

/*
 * A stored index is a tree whose keys consist of the sort key of each indexed attribute, and of the UUID. An entry has
 * a key for each element of a set or an array. The name of an index contains everything that its keys depend on. A tab
 * with another schema can therefore update the index, and cannot mistake it for one of its own.
 *
 * A text index instead maps each UUID to the line that a search reads.
 */

/** Follows each sort key within a key. */
export const SEPARATOR = "\x1f";

export const UUID_LENGTH = 36;

type Rules = Pick<EntryAttribute["rules"], "merge" | "type">;

/** One attribute in the name of an index. `stored` is `null` for the area, and `absent` has the keys of the default. */
type Part = readonly [stored: string | null, rules: Rules, absent: readonly string[]];

/** An index that a kind declares. */
export interface DeclaredIndex {
  readonly name: string;
  readonly attributes: readonly EntryAttribute[];
}

/** Converts the visible value of an attribute to its parts of the keys. */
type KeysOfValue = (visible: Value | undefined, rules: Rules) => string[];

const partBy =
  (areaAttribute: string, keysOf: KeysOfValue) =>
  ({ default: instead, rules: { merge, type }, stored, visible }: EntryAttribute): Part => {
    // Reads do not run validators.
    const rules = { merge, type: typeof type === "string" ? type : undefined } as Rules;
    return [
      stored === areaAttribute ? null : stored,
      rules,
      keysOf(instead === undefined ? instead : visible(instead), rules),
    ];
  };

/** Returns a reader for each attribute in the name of an index. */
const readersIn = (name: string, keysOf: KeysOfValue): ((row: CachedEntry) => readonly string[])[] =>
  (JSON.parse(name.slice(name.indexOf("["))) as Part[]).map(([stored, rules, absent]) => {
    // A device has only the description of a file, which is not a valid value of that type.
    const visible = rules.type === "file" ? (value: Value) => value : visibleBy(rules);
    return (row) => {
      const value = storedValueIn(row, stored);
      const read = value === undefined ? value : visible(storedValue(value));
      if (read !== undefined) return keysOf(read, rules);
      return stored !== null && isWithheldFrom(row, stored, rules) ? keysOf(undefined, rules) : absent;
    };
  });

const TEXT = "text";

export const isTextIndex = (name: string): boolean => name.startsWith(TEXT);

/** Returns whether this version computes the same lines as the version that has named a text index. */
export const hasOwnLines = (name: string): boolean => name.startsWith(`${TEXT}${TEXT_VERSION}[`);

const fieldsOf: KeysOfValue = (visible, rules) => [fieldOf(visible, rules)];

/** Returns the name of a kind's text index. */
export const textIndexOf = (kind: EntryKind, areaAttribute: string): string =>
  TEXT + TEXT_VERSION + JSON.stringify([...kind.attributes.values()].map(partBy(areaAttribute, fieldsOf)));

/** Returns a function that computes the line of an entry in the text index with this name. */
export const textLineBy = (name: string): ((row: CachedEntry) => string) => {
  const readers = readersIn(name, fieldsOf);
  return (row) => readers.reduce((line, read) => line + read(row)[0], `${row.uuid}\t`);
};

export const declaredIndexesOf = (kind: EntryKind, areaAttribute: string): DeclaredIndex[] => {
  const partOf = partBy(areaAttribute, sortKeysOf);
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
  const readers = readersIn(name, sortKeysOf);
  return (row) => {
    let keys = [""];
    for (const read of readers) {
      const own = read(row);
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

/** Reverses `textOfSortKey`. */
export const sortKeyIn = (text: string): Uint8Array => {
  const unescaped = text.replace(/ ./g, (pair) => String.fromCharCode(pair.charCodeAt(1) - 33));
  return Uint8Array.from(unescaped, (one) => one.charCodeAt(0));
};

export const sortKeyOf = (value: Value): string => textOfSortKey(orderedValue(value));

const sortKeysOf = (visible: Value | undefined): string[] => {
  const value = visible === undefined ? [] : storedValue(visible);
  if (!Array.isArray(value)) return [sortKeyOf(value)];
  return value.length > 0 ? [...new Set(value.map(sortKeyOf))] : [textOfSortKey(MISSING)];
};
