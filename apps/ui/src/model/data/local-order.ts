import type { EntryJson, Json } from "@concordat/http-api/json";
import { ownValue, shownValue } from "./value.js";

/** Sorts a fully loaded list in the browser. Entries without the attribute come last. */
export const sortedBy = (entries: readonly EntryJson[], sort: string): readonly EntryJson[] => {
  const { name, isReverse } = parseSort(sort);
  const shownBy = ({ attributes }: EntryJson): Json | undefined => ownValue(attributes, name);
  const having = entries.filter((one) => shownBy(one) !== undefined);
  const lacking = entries.filter((one) => shownBy(one) === undefined);
  const direction = isReverse ? -1 : 1;
  return [
    ...having.toSorted((one, other) => direction * compared(shownBy(one) as Json, shownBy(other) as Json)),
    ...lacking,
  ];
};

const compared = (one: Json, other: Json): number =>
  typeof one === "number" && typeof other === "number"
    ? one - other
    : textOf(one).localeCompare(textOf(other), undefined, { numeric: true });

/** Returns the sort key of a value. Times are sorted by their stored ISO string, not by their display format. */
const textOf = (value: Json): string => (typeof value === "string" ? value : shownValue(value).text);

export const parseSort = (sort: string): { readonly name: string; readonly isReverse: boolean } => ({
  name: sort.replace(/^-/, ""),
  isReverse: sort.startsWith("-"),
});

/** Returns the sort order after a click on a column header, cycling through ascending, descending and unsorted. */
export const nextSort = (sort: string | undefined, name: string): string | undefined => {
  if (sort === name) return `-${name}`;
  return sort === `-${name}` ? undefined : name;
};
