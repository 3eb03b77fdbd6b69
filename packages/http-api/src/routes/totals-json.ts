import { valueToJson } from "@concordat/json";
import { declaredKinds, type EntryTotalsOptions, type Replica, totalsOfEntries } from "@concordat/replica";
import type * as v from "valibot";
import { ofKind } from "../entry/kind-page.js";
import type { totalsShape } from "../entry/schema-shape.js";
import type { Filter } from "../filter/filter.js";
import { filterCondition } from "../filter/filter-condition.js";
import { queryProblem } from "../filter/filter-parameter.js";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { invalidParameter } from "../request/query-parameters.js";

type TotalsJson = v.InferOutput<typeof totalsShape>;

export const PERIODS = ["hour", "day", "week", "month", "quarter", "year"] as const;

/** The parameters of `GET /v1/totals`. */
export interface TotalsParameters {
  readonly filter: Filter | undefined;
  /** The attributes to group by, from the `by` and `thenBy` parameters. */
  readonly by: readonly string[];
  readonly kind?: string;
  readonly of?: string;
  readonly per?: string;
  readonly timeZone?: string;
}

/**
 * Computes totals in one pass over a snapshot.
 *
 * @throws Problem `invalid_parameter` for invalid groupings, or if there are too many groups.
 */
export const totalsToJson = async (
  replica: Replica,
  parameters: TotalsParameters,
  signal?: AbortSignal,
): Promise<TotalsJson> => {
  const { by, kind, of } = parameters;
  const isDeclared = declaredKinds(replica).some(({ name }) => name === kind);
  const filter = kind === undefined || isDeclared ? parameters.filter : ofKind(kind, parameters.filter);
  const groups = await totalsOfEntries(replica, {
    kind: isDeclared ? kind : undefined,
    of,
    by: groupingsOf(parameters),
    condition: filter && filterCondition(filter),
    groupsMax: HTTP_LIMITS.groupsMax,
    signal,
  }).catch((error: unknown) => {
    throw queryProblem(error);
  });
  return {
    totals: groups.map(({ values, total: { count, sum, min, max } }) => {
      const group = values.flatMap((value, at) => (value === undefined ? [] : [[by[at], valueToJson(value)] as const]));
      return {
        ...(by.length > 0 && { group: Object.fromEntries(group) }),
        ...(by.length === 1 && group[0] && { value: group[0][1] }),
        count,
        ...(min !== undefined && max !== undefined && { min: valueToJson(min), max: valueToJson(max) }),
        ...(min !== undefined && !Number.isNaN(sum) && { sum }),
      };
    }),
  };
};

const groupingsOf = ({ by, per, timeZone }: TotalsParameters): EntryTotalsOptions["by"] => {
  if (by.length > HTTP_LIMITS.groupingsMax)
    throw invalidParameter(`Totals can be grouped by at most ${HTTP_LIMITS.groupingsMax} attributes.`);
  if (new Set(by).size < by.length)
    throw invalidParameter("The by and thenBy parameters list the same attribute twice. Remove the duplicate.");
  const groupings = by.map((attribute) => ({ attribute }));
  if (per === undefined && timeZone !== undefined)
    throw invalidParameter(
      "The timeZone parameter has no effect without the per parameter. Add per=day, or remove timeZone.",
    );
  if (per === undefined) return groupings;
  const period = PERIODS.find((one) => one === per);
  if (period === undefined)
    throw invalidParameter(`per must be one of ${PERIODS.join(", ")}, but got ${JSON.stringify(per.slice(0, 60))}.`);
  const last = groupings.pop();
  if (last === undefined)
    throw invalidParameter("The per parameter requires a date attribute to group by, as in by=placedAt&per=day.");
  return [...groupings, { ...last, per: period, timeZone: timeZone ?? "UTC" }];
};
