import { Problem, valueToJson } from "@concordat/json";
import { attributesByKind, GroupTotals, type Replica } from "@concordat/replica";
import type * as v from "valibot";
import type { Filter } from "../filter/filter.js";
import { filterPredicate } from "../filter/filter-predicate.js";
import type { totalsShape } from "./schema-shape.js";

type TotalsJson = v.InferOutput<typeof totalsShape>;

/** The maximum number of groups, which is more than anyone would read. */
const GROUPS_MAX = 10_000;

export interface TotalsOptions {
  readonly filter: Filter | undefined;
  readonly of: string | undefined;
  readonly by: string | undefined;
}

/**
 * Computes totals by scanning a snapshot of all entries. Throws the problem `invalid_parameter` if there are too many
 * groups.
 */
export const totalsToJson = async (replica: Replica, { filter, of, by }: TotalsOptions): Promise<TotalsJson> => {
  const shown = attributesByKind(replica);
  const accepts = filter && filterPredicate(filter);
  const totals = new GroupTotals(of, by);
  for await (const entry of replica.entries()) {
    const attributes = shown(entry);
    if (accepts?.(attributes) ?? true) totals.add(attributes);
    if (totals.size > GROUPS_MAX)
      throw new Problem(
        "invalid_parameter",
        `Cannot group by ${by}, because it has more than ${GROUPS_MAX} distinct values.`,
      );
  }
  return {
    totals: [...totals.groups].map(([value, { count, sum, min, max }]) => ({
      ...(value !== undefined && { value: valueToJson(value) }),
      count,
      ...(min !== undefined && max !== undefined && { min: valueToJson(min), max: valueToJson(max) }),
      ...(min !== undefined && !Number.isNaN(sum) && { sum }),
    })),
  };
};
