// A reference implementation of queries. A property test compares the library and the HTTP API against it. It shares no
// code with the query engine.

export type Scalar = string | number;

/**
 * An entry. `stored` has all values, and `typed` has only the values that are visible through the entry's kind. Both
 * include the defaults.
 */
export interface Row {
  readonly uuid: string;
  readonly createdMicros: number;
  readonly modifiedMicros: number;
  readonly stored: Readonly<Record<string, Scalar | readonly Scalar[] | undefined>>;
  readonly typed: Row["stored"];
}

export type Operator = "eq" | "ne" | "gt" | "gte" | "lt" | "lte" | "startsWith" | "contains" | "present";

/** A comparison with an attribute, or with `@uuid`, `@createdAt` or `@modifiedAt`. */
export interface Comparison {
  readonly name: string;
  readonly operator: Operator;
  readonly operand: Scalar;
}

export interface Selection {
  readonly comparisons: readonly Comparison[];
  readonly or?: readonly Selection[] | undefined;
  /** A filter on the entry that the `customer` attribute refers to. */
  readonly customer?: Selection | undefined;
}

export interface Key {
  readonly name: string;
  readonly isDescending: boolean;
}

/** HTTP differs from the library in that it sees values of the wrong type. */
export type Interface = "library" | "http";

/** The attribute that is declared as a date. */
const DATE = "at";

const valuesOf = (row: Row, name: string, view: "stored" | "typed"): readonly Scalar[] => {
  if (name === "@uuid") return [row.uuid];
  if (name.startsWith("@")) return [name === "@createdAt" ? row.createdMicros : row.modifiedMicros];
  return [row[view][name] ?? []].flat();
};

const byCodePoint = (left: Scalar, right: Scalar): number =>
  typeof left === "number" ? left - Number(right) : Buffer.compare(Buffer.from(left), Buffer.from(String(right)));

const holds = (value: Scalar, { name, operator, operand: given }: Comparison): boolean => {
  if (operator === "present") return value !== "";
  const operand = name === DATE && String(given).includes("T") ? new Date(given).toISOString() : given;
  if (typeof value !== typeof operand) return false;
  const [text, part] = [value, operand].map((one) => String(one).normalize());
  if (operator === "eq" || operator === "ne") return text === part;
  if (operator === "startsWith" || operator === "contains")
    return text?.[operator === "contains" ? "includes" : operator](part ?? "") === true;
  const order = byCodePoint(value, operand);
  return { gt: order > 0, gte: order >= 0, lt: order < 0, lte: order <= 0 }[operator];
};

export const selects = (row: Row, selection: Selection, customers: readonly Row[], through: Interface): boolean => {
  const { comparisons, customer, or } = selection;
  const view = through === "http" ? "stored" : "typed";
  const isMet = (one: Comparison): boolean =>
    valuesOf(row, one.name, view).some((value) => holds(value, one)) !== (one.operator === "ne");
  const isTarget = (target: Row): boolean =>
    target.uuid === row[view].customer && selects(target, customer as Selection, [], through);
  return (
    comparisons.every(isMet) &&
    (or?.some((branch) => selects(row, branch, customers, through)) ?? true) &&
    (customer === undefined || customers.some(isTarget))
  );
};

/** Sorts rows. For a set attribute, the sort key is the first element in sort order that satisfies the comparisons. */
export const sortedRows = (
  rows: readonly Row[],
  keys: readonly Key[],
  omitsMissing: boolean,
  comparisons: readonly Comparison[],
): Row[] => {
  const sortValue = (row: Row, { name, isDescending }: Key): Scalar | undefined => {
    const narrowing = comparisons.filter((one) => one.name === name && !["ne", "present"].includes(one.operator));
    const isSet = Array.isArray(row.typed[name]);
    return valuesOf(row, name, "typed")
      .filter((value) => !isSet || narrowing.every((one) => holds(value, one)))
      .sort(byCodePoint)
      .at(isDescending ? -1 : 0);
  };
  const compare = (left: Row, right: Row): number => {
    let direction = 1;
    for (const key of keys) {
      const [one, other] = [sortValue(left, key), sortValue(right, key)];
      direction = key.isDescending && one !== undefined && other !== undefined ? -1 : 1;
      const order =
        one === undefined || other === undefined
          ? Number(one === undefined) - Number(other === undefined)
          : byCodePoint(one, other);
      if (order !== 0) return order * direction;
    }
    return byCodePoint(left.uuid, right.uuid) * direction;
  };
  const [first] = keys;
  return rows.filter((row) => !first || !omitsMissing || sortValue(row, first) !== undefined).sort(compare);
};

export interface Grouping {
  readonly name: string;
  readonly per?: "hour" | "day" | "week" | "month" | "quarter" | "year" | undefined;
  readonly timeZone: string;
}

const periodOf = (value: string, { per, timeZone }: Grouping): string => {
  const local = value.includes("T") ? new Date(value).toLocaleString("sv-SE", { timeZone }) : value;
  const day = new Date(local.slice(0, 10));
  if (per === "quarter") return `${local.slice(0, 4)}-Q${Math.ceil(Number(local.slice(5, 7)) / 3)}`;
  if (per !== "week") return local.replace(" ", "T").slice(0, { hour: 13, day: 10, month: 7, year: 4 }[per ?? "day"]);
  while (day.getUTCDay() !== 1) day.setUTCDate(day.getUTCDate() - 1);
  return day.toISOString().slice(0, 10);
};

/** The count of a group, and the sum of its `cents`. The sum is `undefined` if some value is not a number. */
export type Figures = readonly [count: number, sum: number | undefined];

export const totalsOf = (rows: readonly Row[], by: Grouping, through: Interface): Map<unknown, Figures> => {
  const view = through === "http" ? "stored" : "typed";
  const totals = new Map<unknown, Figures>();
  for (const row of rows) {
    const values = valuesOf(row, by.name, view).map((value) => (by.per ? periodOf(String(value), by) : value));
    const { cents = 0 } = row[view];
    for (const group of values.length === 0 ? [undefined] : values) {
      const [count, sum] = totals.get(group) ?? [0, 0];
      totals.set(group, [count + 1, sum === undefined || typeof cents !== "number" ? undefined : sum + cents]);
    }
  }
  return totals;
};
