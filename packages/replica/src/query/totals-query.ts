import type { Value } from "@concordat/crdt";
import { expectOnlyOptions } from "../api/arguments.js";
import { copyOf } from "../api/copy-of.js";
import type { EntryKind, EntryKinds } from "../api/entry-kinds.js";
import { withDates } from "../api/given-value.js";
import { isRecord } from "../api/is-record.js";
import { ReplicaError } from "../api/replica-error.js";
import { actualValue, kindView } from "../view/kind-view.js";
import { expectPeriod, type Period, periodNamer } from "./calendar-period.js";
import { compareGroups, expectExactSum, type Group, type Grouping } from "./group-totals.js";
import { expectAttributes, type KindQueryOptions, type ParsedQuery } from "./parsed-query.js";
import type { QuerySource } from "./query-source.js";
import { ownGroupings, type TargetGrouping, TargetGroups, targetOfName } from "./target-groups.js";

type GivenGrouping = string | { readonly attribute: string; readonly per: Period; readonly timeZone?: string };

/** Options for `totals`, which specify the attribute to aggregate and the attributes to group by. */
export interface TotalsOptions extends Pick<KindQueryOptions, "where" | "search" | "searchIn" | "typos" | "signal"> {
  readonly of?: string | undefined;
  readonly by?: GivenGrouping | readonly GivenGrouping[] | undefined;
}

/** The totals of one group of entries. */
export interface TotalsRow {
  readonly group: Readonly<Record<string, Value | undefined>>;
  readonly count: number;
  readonly sum: number | undefined;
  readonly min: Value | undefined;
  readonly max: Value | undefined;
}

/** The validated options of a `totals` query. */
export class TotalsQuery {
  readonly query: ParsedQuery;
  readonly attribute: string | undefined;
  /** The groupings of the rows. */
  readonly by: readonly TargetGrouping[];
  /** The groupings of the scan. */
  readonly ownBy: readonly Grouping[];
  /** The attributes that the totals need. */
  readonly names: readonly string[];

  /** @throws ReplicaError `invalid_argument`. */
  constructor(
    private readonly kind: EntryKind,
    source: Pick<QuerySource, "constraints" | "parsed">,
    options: TotalsOptions = {},
  ) {
    expectOnlyOptions(options, {
      where: true,
      search: true,
      searchIn: true,
      typos: true,
      signal: true,
      of: true,
      by: true,
    });
    const { of, by = [], where, search, searchIn, signal, typos } = options;
    if (of !== undefined && typeof of !== "string") throw invalid('"of" must be the name of one attribute.');
    this.attribute = of;
    this.by = [by].flat().map((one) => parseGrouping(one, kind, source.constraints.declared));
    if (new Set(this.by.map(({ attribute }) => attribute)).size < this.by.length)
      throw invalid('"by" names an attribute twice. Remove one of them.');
    this.ownBy = ownGroupings(this.by);
    const grouped = this.ownBy.map(({ attribute }) => attribute);
    this.names = of === undefined ? grouped : [...grouped, of];
    expectAttributes(kind, this.names);
    this.query = source.parsed({ where, search, searchIn, signal, typos }, kind);
  }

  /**
   * Returns one row for each group, sorted by the values of the group. Without `by`, there is always one row.
   *
   * @throws ReplicaError `invalid_argument` if `readsSum` is true, and a sum of integers is too large to be exact.
   */
  rowsOf(groups: readonly Group[], readsSum = true): TotalsRow[] {
    const summed = readsSum ? this.attribute : undefined;
    if (summed !== undefined)
      for (const { total } of groups) expectExactSum(total, summed, this.kind.schema[summed]?.type);
    const all = groups.length === 0 && this.by.length === 0 ? [{ values: [], total: { count: 0, sum: 0 } }] : groups;
    return [...all].sort(compareGroups).map(({ values, total }: Group) => ({
      group: Object.fromEntries(
        this.by.map(({ attribute, periodOf, target }, at) => [
          attribute,
          periodOf ? values[at] : this.#visible(target?.attribute ?? attribute, values[at], target?.kind),
        ]),
      ),
      count: total.count,
      sum: this.attribute === undefined || Number.isNaN(total.sum) ? undefined : total.sum,
      min: this.#visible(this.attribute, total.min),
      max: this.#visible(this.attribute, total.max),
    }));
  }

  /** Returns what merges the groups of the scan, or `undefined` if no grouping follows a reference. */
  targetGroups(): TargetGroups | undefined {
    if (!this.by.some(({ target }) => target)) return undefined;
    return new TargetGroups(this.by, (entry, { attribute, kind }) =>
      actualValue(kindView(entry, kind)?.attributes ?? {}, attribute),
    );
  }

  #visible(attribute: string | undefined, value: Value | undefined, kind = this.kind): Value | undefined {
    const isDate = attribute !== undefined && kind.schema[attribute]?.type === "date";
    return copyOf(isDate && value !== undefined ? withDates(value) : value);
  }
}

const UNDATED: readonly unknown[] = ["integer", "number", "boolean", "bytes", "uuid"];

const parseGrouping = (given: GivenGrouping, of: EntryKind, kinds: EntryKinds): TargetGrouping => {
  if (typeof given !== "string" && !(isRecord(given) && typeof given.attribute === "string"))
    throw invalid('"by" takes attribute names, and periods such as { attribute: "placedAt", per: "day" }.');
  const name = typeof given === "string" ? given : given.attribute;
  const target = targetOfName(name, of, kinds);
  const { attribute, kind } = target ?? { attribute: name, kind: of };
  expectAttributes(kind, [attribute]);
  if (typeof given === "string") return { attribute: name, target };
  expectOnlyOptions(given, { attribute: true, per: true, timeZone: true });
  const { per } = given;
  expectPeriod(per);
  const { type, merge } = kind.schema[attribute] ?? {};
  if (merge === "map" || merge === "counter" || UNDATED.includes(type))
    throw invalid(
      `Cannot group by the ${per} of ${JSON.stringify(name)}. Grouping by a period requires dates, or strings that contain a day or a timestamp.`,
    );
  return { ...groupingOf(given), target };
};

/** An attribute to group by. With `per`, its dates are grouped by calendar period, by default in UTC. */
export interface GroupingOptions {
  readonly attribute: string;
  readonly per?: Period;
  readonly timeZone?: string;
}

/** @throws ReplicaError `invalid_argument` for an unknown time zone. */
export const groupingOf = ({ attribute, per, timeZone = "UTC" }: GroupingOptions): Grouping => ({
  attribute,
  periodOf: per && periodNamer(per, timeZone),
});

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);
