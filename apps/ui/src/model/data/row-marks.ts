import type { EntryJson } from "@concordat/http-api/json";
import { isEqual } from "./value.js";

/** A recent change to a row: the changed attributes, or all attributes if the row is new in the list. */
export interface RowMark {
  readonly attributes: readonly string[];
  readonly isNew: boolean;
}

/** Returns the changes to highlight, for the entries that the change feed has reported since `before` was read. */
export const marksBetween = (
  before: readonly EntryJson[],
  after: readonly EntryJson[],
  changed: ReadonlySet<string>,
): ReadonlyMap<string, RowMark> => {
  const had = new Map(before.map((entry) => [entry.uuid, entry]));
  return new Map(
    after
      .filter(({ uuid }) => changed.has(uuid))
      .flatMap((entry): [string, RowMark][] => {
        const old = had.get(entry.uuid);
        if (old === undefined) return [[entry.uuid, { attributes: Object.keys(entry.attributes), isNew: true }]];
        const names = new Set([...Object.keys(old.attributes), ...Object.keys(entry.attributes)]);
        const attributes = [...names].filter((name) => !isEqual(old.attributes[name], entry.attributes[name]));
        return attributes.length === 0 ? [] : [[entry.uuid, { attributes, isNew: false }]];
      }),
  );
};
