import type { Uuid } from "@concordat/replica";
import * as fc from "fast-check";

/**
 * Generates random orders and queries. A reference model computes the results that the manual specifies, without using
 * any index.
 */

export const ORDER = {
  shop: { type: "string" },
  status: { type: "string", default: "open" },
  cents: { type: "number", required: true },
  at: { type: "date" },
  paid: { type: "boolean" },
  tags: { type: "string", merge: "set" },
  extra: { type: "json" },
} as const;

type Name = keyof typeof ORDER;
type Scalar = string | number | boolean;

/** The values as they were written. Dates are ISO strings. */
export type ModelEntry = Readonly<Partial<Record<Name, Scalar | readonly Scalar[]>>>;

type Model = ReadonlyMap<Uuid, ModelEntry>;
type Comparisons = Readonly<Record<string, Scalar | readonly Scalar[]>>;
type Where = Readonly<Partial<Record<Name, Comparisons>>> & { readonly or?: readonly Where[] };

export interface Query {
  readonly where: Where;
  readonly search?: string;
  readonly orderBy?: Name;
  readonly reverse?: boolean;
  readonly missing?: "omit" | "last";
  readonly limit?: number;
}

type Grouping = Name | { readonly attribute: "at"; readonly per: string; readonly timeZone: string };

export interface Totals extends Pick<Query, "where" | "search"> {
  readonly of?: Name;
  readonly by: readonly Grouping[];
}

const LONG = "x".repeat(300);

/** Dates at intervals of 5.25 hours, which span the end of a month and the start of daylight saving time. */
const DATES = Array.from({ length: 40 }, (_, at) => new Date(Date.UTC(2026, 2, 26) + at * 18_900_000).toISOString());

const VALUES: Readonly<Record<Name, readonly Scalar[]>> = {
  shop: ["north", "north", "north", "south", "Süd", "", "n\0rth", LONG],
  status: ["open", "paid", "paid", "paid"],
  cents: [-2.5, 0, 1, 480, 480.25, 1_000, 2 ** 30],
  at: DATES,
  paid: [true, false],
  tags: ["gift", "rush", "fragile"],
  extra: ["north", "", 7, 480, true],
};

const NAMES = Object.keys(ORDER) as Name[];
const sampleOf = (name: Name) => fc.constantFrom(...VALUES[name]);

/** @param isFromPeer whether required values may be missing, and values may have the wrong type. */
export const orders = (isFromPeer: boolean): fc.Arbitrary<ModelEntry> => {
  const mostly = <T>(usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>) => fc.oneof({ arbitrary: usual, weight: 15 }, rare);
  const typed = (name: Name, wrong: Scalar) =>
    isFromPeer ? mostly(sampleOf(name), fc.constant(wrong)) : sampleOf(name);
  return fc.record(
    {
      shop: typed("shop", 5),
      status: typed("status", true),
      cents: typed("cents", "free"),
      at: sampleOf("at"),
      paid: sampleOf("paid"),
      tags: fc.subarray([...VALUES.tags], { minLength: 1 }),
      extra: mostly<Scalar | Scalar[]>(sampleOf("extra"), fc.subarray([...VALUES.extra], { minLength: 1 })),
    },
    { requiredKeys: isFromPeer ? [] : ["cents"], noNullPrototype: true },
  );
};

const comparisonsOf = (name: Name): fc.Arbitrary<Comparisons> => {
  const value = sampleOf(name);
  const one = (...operators: string[]) =>
    fc.tuple(fc.constantFrom(...operators), value).map(([operator, operand]) => ({ [operator]: operand }));
  const both = (...parts: fc.Arbitrary<Comparisons>[]) => fc.tuple(...parts).map((all) => Object.assign({}, ...all));
  const range = one("gt", "gte", "lt", "lte");
  return fc.oneof(
    { arbitrary: one("eq"), weight: name === "at" ? 1 : 7 },
    { arbitrary: range, weight: name === "at" ? 5 : 1 },
    name === "extra" ? range : both(one("gt", "gte"), one("lt", "lte")),
    both(one("eq", "ne"), range),
    one("ne"),
    fc.record({ in: fc.array(value, { maxLength: 4 }) }),
    fc.record({ present: fc.boolean() }),
  );
};

const plainWhere = (minLength: number): fc.Arbitrary<Where> =>
  fc
    .shuffledSubarray<Name>([...NAMES, "shop", "shop", "status", "at"], { minLength, maxLength: 3 })
    .chain((names) => fc.record(Object.fromEntries(names.map((name) => [name, comparisonsOf(name)]))))
    .map((where) => where as Where);

const wheres: fc.Arbitrary<Where> = fc.oneof(
  { arbitrary: plainWhere(0), weight: 5 },
  fc.array(plainWhere(1), { maxLength: 3 }).map((or) => ({ or })),
  fc.tuple(plainWhere(1), fc.array(plainWhere(1), { minLength: 1, maxLength: 2 })).map(([own, or]) => ({ ...own, or })),
);

const searches = fc.oneof(
  { arbitrary: fc.constant(""), weight: 5 },
  fc.constantFrom("NORTH", "sud", "open gift", "480", "03-29", "true", "order"),
);

export const queries: fc.Arbitrary<Query> = fc.record(
  {
    where: wheres,
    search: searches,
    orderBy: fc.constantFrom<Name>(...NAMES, "at", "at", "cents"),
    reverse: fc.boolean(),
    limit: fc.constantFrom(1, 7, 300),
    missing: fc.constantFrom("omit", "last"),
  },
  { requiredKeys: ["where"] },
);

const periods = fc.record({
  attribute: fc.constant("at" as const),
  per: fc.constantFrom("day", "week", "month"),
  timeZone: fc.constantFrom("UTC", "Europe/Zurich", "Asia/Kathmandu", "America/St_Johns"),
});

const attributeOf = (grouping: Grouping): Name => (typeof grouping === "string" ? grouping : grouping.attribute);

export const totalsQueries: fc.Arbitrary<Totals> = fc.record(
  {
    where: fc.oneof({ arbitrary: wheres, weight: 2 }, fc.constant({})),
    search: searches,
    of: fc.constantFrom<Name>("cents", "cents", "cents", "at", "extra"),
    by: fc.uniqueArray<Grouping, Name>(fc.oneof({ arbitrary: fc.constantFrom(...NAMES), weight: 3 }, periods), {
      maxLength: 2,
      selector: attributeOf,
    }),
  },
  { requiredKeys: ["where", "by"] },
);

/** Returns the written values that match the attribute's type, or the attribute's default if there are none. */
const valuesOf = (entry: ModelEntry, name: Name): Scalar[] => {
  const { type } = ORDER[name];
  const values = [entry[name] ?? []].flat().filter((one) => type === "json" || type === "date" || typeof one === type);
  return values.length === 0 && name === "status" ? ["open"] : values;
};

const TYPES = ["boolean", "number", "string"];

const compare = (left: Scalar, right: Scalar): number =>
  TYPES.indexOf(typeof left) - TYPES.indexOf(typeof right) || (left < right ? -1 : left > right ? 1 : 0);

const meets = (value: Scalar, comparisons: Comparisons): boolean =>
  Object.entries(comparisons).every(([operator, operand]) => {
    if (operator === "ne" || operator === "present") return true;
    if (operator === "in") return (operand as Scalar[]).includes(value);
    const order = typeof value === typeof operand ? compare(value, operand as Scalar) : Number.NaN;
    return { eq: order === 0, gt: order > 0, gte: order >= 0, lt: order < 0, lte: order <= 0 }[operator];
  });

const asksForValue = (comparisons: Comparisons = {}): boolean =>
  Object.keys(comparisons).some((operator) => operator !== "ne" && operator !== "present");

const matches = (entry: ModelEntry, { or, ...conditions }: Where): boolean =>
  (or === undefined || or.some((branch) => matches(entry, branch))) &&
  Object.entries(conditions).every(([name, comparisons]) => {
    const values = valuesOf(entry, name as Name);
    if ("ne" in comparisons && values.includes(comparisons.ne as Scalar)) return false;
    if ("present" in comparisons && values.some((value) => value !== "") !== comparisons.present) return false;
    return !asksForValue(comparisons) || values.some((value) => meets(value, comparisons));
  });

const selected = (model: Model, { where, search = "" }: Pick<Query, "where" | "search">) =>
  [...model].filter(([, entry]) => {
    if (!matches(entry, where)) return false;
    if (search === "") return true;
    const readable = NAMES.flatMap((name) => valuesOf(entry, name)).filter((value) => typeof value !== "boolean");
    const text = readable.join("\n").toLowerCase().replaceAll("ü", "u");
    return search.split(" ").every((word) => text.includes(word.toLowerCase()));
  });

export const expectedOrder = (model: Model, query: Query, isOrdered: (name: string) => boolean): Uuid[] => {
  const { or: _, ...conditions } = query.where;
  const isRange = (one: Comparisons): boolean => asksForValue(one) && !("eq" in one || "in" in one);
  const by =
    query.orderBy ?? (Object.entries(conditions).find(([name, one]) => isOrdered(name) && isRange(one))?.[0] as Name);
  const direction = query.reverse ? -1 : 1;
  const placeOf = (entry: ModelEntry): Scalar | undefined => {
    if (by === undefined) return 0;
    const values = valuesOf(entry, by).filter((value) => meets(value, conditions[by] ?? {}));
    return values.sort((left, right) => compare(left, right) * direction)[0];
  };
  const placed = selected(model, query)
    .map(([uuid, entry]) => ({ uuid, place: placeOf(entry) as Scalar }))
    .sort((left, right) => compare(left.uuid, right.uuid) * direction);
  const withValue = placed
    .filter(({ place }) => place !== undefined)
    .sort((left, right) => compare(left.place, right.place) * direction);
  // Entries that lack the sort key come last, by ascending UUID, in either direction.
  const withoutValue = query.missing === "omit" ? [] : placed.filter(({ place }) => place === undefined);
  return [...withValue.map(({ uuid }) => uuid), ...withoutValue.map(({ uuid }) => uuid).sort()];
};

const localDays = new Map<string, string>();

const periodOf = (date: string, { per, timeZone }: Exclude<Grouping, string>): string => {
  // The Swedish locale formats dates as ISO 8601.
  const day = localDays.get(date + timeZone) ?? new Date(date).toLocaleDateString("sv-SE", { timeZone });
  localDays.set(date + timeZone, day);
  const start = new Date(day);
  while (per === "week" && start.getUTCDay() !== 1) start.setUTCDate(start.getUTCDate() - 1);
  return start.toISOString().slice(0, per === "month" ? 7 : 10);
};

type GroupValues = readonly (Scalar | undefined)[];

const groupsOf = (entry: ModelEntry, [grouping, ...rest]: readonly Grouping[]): GroupValues[] => {
  if (grouping === undefined) return [[]];
  const values = valuesOf(entry, attributeOf(grouping));
  const named = typeof grouping === "string" ? values : values.map((date) => periodOf(date as string, grouping));
  return (named.length === 0 ? [undefined] : named).flatMap((one) => groupsOf(entry, rest).map((all) => [one, ...all]));
};

const compareGroups = ([left, ...lefts]: GroupValues, [right, ...rights]: GroupValues): number => {
  if (left === right) return lefts.length === 0 ? 0 : compareGroups(lefts, rights);
  return left === undefined ? 1 : right === undefined ? -1 : compare(left, right);
};

export const expectedTotals = (model: Model, totals: Totals): object[] => {
  const { by, of } = totals;
  const groups = new Map<string, { values: GroupValues; entries: ModelEntry[] }>();
  if (by.length === 0) groups.set("[]", { values: [], entries: [] });
  for (const [, entry] of selected(model, totals))
    for (const values of groupsOf(entry, by)) {
      const group = groups.get(JSON.stringify(values)) ?? { values, entries: [] };
      groups.set(JSON.stringify(values), group);
      group.entries.push(entry);
    }
  const shown = (name: Grouping | undefined, value: Scalar | undefined) =>
    name === "at" && value !== undefined ? new Date(value as string) : value;
  return [...groups.values()]
    .sort((left, right) => compareGroups(left.values, right.values))
    .map(({ values, entries }) => {
      const all = entries.flatMap((entry) => (of ? valuesOf(entry, of) : [])).sort(compare);
      const isNumeric = of !== undefined && all.every((value) => typeof value === "number");
      return {
        group: Object.fromEntries(by.map((grouping, at) => [attributeOf(grouping), shown(grouping, values[at])])),
        count: entries.length,
        sum: isNumeric ? (all as number[]).reduce((sum, value) => sum + value, 0) : undefined,
        min: shown(of, all[0]),
        max: shown(of, all.at(-1)),
      };
    });
};
