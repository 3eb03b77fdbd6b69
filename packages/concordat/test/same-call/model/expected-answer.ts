// The rules of "Sort orders and pages" and "Groups and sums" in docs/reference/queries.md.
import type { Uuid } from "@concordat/replica";
import type { Answer, Order, Query } from "./calls.js";
import { compare, partsOf } from "./matching.js";
import type { Model } from "./model.js";
import { attributeOf } from "./schema.js";
import { canonical } from "./values.js";

/** Returns every result of a query. `matches` must be sorted by UUID. */
export const expectedAnswer = (model: Model, query: Query, matches: readonly Uuid[]): Required<Answer> => {
  const uuids = sortItems(model, matches, query.order);
  const groups = groupItems(model, matches, query.totals);
  return {
    uuids,
    uuidsBackwards: uuids,
    total: uuids.length,
    count: matches.length,
    groups,
    sums: Object.values(groups).map(canonical).sort(),
    included: Object.fromEntries(uuids.map((uuid) => [uuid, includedBy(model, uuid, query.include)])),
  };
};

const sortItems = (model: Model, matches: readonly Uuid[], { missing, orderBy, reverse }: Order): readonly Uuid[] => {
  if (orderBy === undefined) return matches;
  const keyOf = (uuid: Uuid): unknown => model.read(uuid)[orderBy];
  const sorted = matches.filter((uuid) => keyOf(uuid) !== undefined).sort((a, b) => compare(keyOf(a), keyOf(b)));
  if (reverse) sorted.reverse();
  return missing === "last" ? [...sorted, ...matches.filter((uuid) => keyOf(uuid) === undefined)] : sorted;
};

const groupItems = (model: Model, matches: readonly Uuid[], { by, of }: Query["totals"]) => {
  const groups: Record<string, { count: number; sum: number }> = {};
  for (const values of matches.map((uuid) => model.read(uuid))) {
    const parts = partsOf(attributeOf(model.schema, "item", by), values[by]);
    for (const key of (parts.length > 0 ? parts : [undefined]).map(canonical)) {
      const { count = 0, sum = 0 } = groups[key] ?? {};
      groups[key] = { count: count + 1, sum: sum + Number(values[of] ?? 0) };
    }
  }
  return groups;
};

const includedBy = (model: Model, item: Uuid, include: string | undefined): unknown[] => {
  if (include === undefined) return [];
  if (include === "line.item") return model.linesOf(item).sort();
  return [...partsOf(attributeOf(model.schema, "item", include), model.read(item)[include])].sort();
};
