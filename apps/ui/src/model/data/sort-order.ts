import type { AttributeRulesJson, EntryJson, SchemaJson } from "@concordat/http-api/json";
import { NAME_ATTRIBUTES } from "@concordat/http-api/names";
import { declaredNameOf, KIND, rulesOf, schemaFor } from "./columns.js";
import { namingAttribute } from "./grid-columns.js";

export const parseSort = (sort: string): { readonly name: string; readonly isReverse: boolean } => ({
  name: sort.replace(/^-/, ""),
  isReverse: sort.startsWith("-"),
});

/** Returns the sort order after a click on a column header, cycling through ascending, descending and the default. */
export const nextSort = (sort: string | undefined, name: string, isDefault: boolean): string | undefined => {
  if (sort === name) return `-${name}`;
  return sort === `-${name}` && !isDefault ? undefined : name;
};

/**
 * Returns whether sorting by a column produces a meaningful order. A reference column is not sortable, because it would
 * be sorted by UUID.
 */
export const isSortable = (rules: AttributeRulesJson | undefined): boolean =>
  !rules?.reference && rules?.merge !== "map";

/** The sort order of a list until the user chooses one. An empty object means that the list is sorted by UUID. */
export interface DefaultOrder {
  readonly sort?: string;
  readonly isNewestFirst?: boolean;
}

/** Without an index, the node reads all entries for each page. Reading this many entries takes about 0.1 s. */
const UNINDEXED_SORT_MAX = 20_000;

/**
 * Returns whether a column is sorted in the alphabetical order of the user's language. No index provides that order, so
 * a kind with many entries keeps the order of the column's index.
 */
export const isSortedByLocale = (rules: AttributeRulesJson | undefined, count: number): boolean =>
  count <= UNINDEXED_SORT_MAX || !rules?.ordered;

/**
 * Returns the default sort order for a kind: by name if possible, and otherwise newest first. A kind with many entries
 * is sorted only by an indexed attribute.
 *
 * @param count an upper bound on the number of entries in the kind
 */
export const defaultOrder = (
  schema: SchemaJson,
  kind: string | undefined,
  samples: readonly Pick<EntryJson, "uuid" | "attributes">[],
  count: number,
): DefaultOrder => {
  const own = schemaFor(schema, kind);
  const isSmall = count <= UNINDEXED_SORT_MAX;
  const name = namingAttribute(samples, own, kind === undefined) ?? (kind === undefined ? kind : declaredNameOf(own));
  const rules = name === undefined ? name : rulesOf(own, name);
  const isName = name !== undefined && (NAME_ATTRIBUTES.includes(name) || rules?.unique);
  if (isName && (isSmall || rules?.ordered)) return { sort: name };
  if (isSmall) return { isNewestFirst: true };
  const [ordered, { type = "" } = {}] =
    Object.entries(own.attributes).find(([one, rules]) => one !== KIND && rules.ordered && isSortable(rules)) ?? [];
  return ordered === undefined ? {} : { sort: type === "date" ? `-${ordered}` : ordered };
};
