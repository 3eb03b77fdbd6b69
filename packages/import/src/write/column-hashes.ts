import { shortHashOf } from "./print.js";

export const hashOfNames = (names: readonly string[]): string => shortHashOf(names.toSorted().join("\n"));

const columnHashes = (names: readonly string[]): readonly string[] => names.map((name) => shortHashOf(name).slice(-2));

/**
 * Builds the first line of an entry's note. This line is kept after the entry is purged, so that reimporting the file
 * does not resurrect the entry. It contains only hashes of column names, and no values.
 */
export const firstLineOf = (columns: readonly string[]): string =>
  [hashOfNames(columns), ...columnHashes(columns)].join(" ");

/** Returns whether a note's first line came from a file with the same columns, or with a subset or superset of them. */
export const isOfList = (firstLine: string | undefined, columns: readonly string[]): boolean => {
  const [all, ...had] = firstLine?.split(" ") ?? [];
  const has = columnHashes(columns);
  const isWithin = (some: readonly string[], others: readonly string[]): boolean =>
    some.length > 1 && some.every((one) => others.includes(one));
  return all === hashOfNames(columns) || isWithin(had, has) || isWithin(has, had);
};
