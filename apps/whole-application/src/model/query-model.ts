import { findRow, type KindName, type Row, type Rows, type Scalar } from "./row.js";

/** The tests of one attribute. All of them must hold for the same value. */
export interface Condition {
  readonly eq?: Scalar;
  readonly ne?: Scalar;
  readonly in?: readonly Scalar[];
  readonly gt?: Scalar;
  readonly gte?: Scalar;
  readonly lt?: Scalar;
  readonly lte?: Scalar;
  readonly startsWith?: string;
  readonly present?: boolean;
  /** The filter that the target of a reference must match. */
  readonly where?: Filter;
}

export interface Filter {
  readonly conditions: Readonly<Record<string, Condition>>;
  readonly or?: readonly Filter[];
}

export interface SortKey {
  /** The name of an attribute, or `uuid`. */
  readonly name: string;
  readonly isDescending: boolean;
}

/** A query, together with the totals of the same filter. */
export interface Question {
  readonly kind: KindName;
  readonly filter: Filter;
  readonly order: readonly SortKey[];
  /** Whether the entries that lack the first sort key come last, as they do by default. Otherwise they are omitted. */
  readonly keepsMissing: boolean;
  readonly isReversed: boolean;
  readonly pageSize: number;
  readonly groupBy: readonly string[];
  readonly totalOf: string | undefined;
}

/** One group of totals: the values of `groupBy`, and then the count, the sum, the minimum and the maximum. */
export type TotalsRow = readonly (Scalar | undefined)[];

const valuesOf = (row: Row, name: string): readonly Scalar[] => {
  if (name === "tags") return row.tags;
  const value = name === "uuid" || name === "points" ? row[name] : row.fields[name];
  return value === undefined ? [] : [value];
};

const passes = (value: Scalar, { eq, gt, gte, in: choices, lt, lte, startsWith }: Condition): boolean =>
  (eq === undefined || value === eq) &&
  (choices === undefined || choices.includes(value)) &&
  (gt === undefined || value > gt) &&
  (gte === undefined || value >= gte) &&
  (lt === undefined || value < lt) &&
  (lte === undefined || value <= lte) &&
  (startsWith === undefined || String(value).startsWith(startsWith));

const matches = (rows: Rows, row: Row, { conditions, or }: Filter): boolean =>
  (or === undefined || or.some((one) => matches(rows, row, one))) &&
  Object.entries(conditions).every(([name, condition]) => {
    const values = valuesOf(row, name);
    if (condition.where) {
      const target = findRow(rows, values[0]);
      return target !== undefined && matches(rows, target, condition.where);
    }
    if (condition.present !== undefined) return condition.present === values.length > 0;
    if (condition.ne !== undefined) return !values.includes(condition.ne);
    return values.some((value) => passes(value, condition));
  });

export const matchingRows = (rows: Rows, kind: KindName, filter: Filter): Row[] =>
  rows.filter((row) => row.kind === kind && matches(rows, row, filter));

export const sortValuesOf = ({ order }: Question, row: Row): (Scalar | undefined)[] =>
  order.map(({ name }) => valuesOf(row, name)[0]);

/** Answers a query by scanning and sorting all rows. Rows with equal sort keys are in no particular order. */
export const answerQuery = (rows: Rows, question: Question): Row[] => {
  const compare = (one: Row, other: Row): number => {
    for (const { isDescending, name } of question.order) {
      const [[left], [right]] = [valuesOf(one, name), valuesOf(other, name)];
      if (left === right) continue;
      if (left === undefined || right === undefined) return left === undefined ? 1 : -1;
      return left < right === (isDescending === question.isReversed) ? -1 : 1;
    }
    return 0;
  };
  return matchingRows(rows, question.kind, question.filter)
    .filter((row) => question.keepsMissing || sortValuesOf(question, row)[0] !== undefined)
    .sort(compare);
};

/** Computes the totals of a question, in no particular order. A row counts in one group for each element of a set. */
export const answerTotals = (rows: Rows, { filter, groupBy, kind, totalOf }: Question): TotalsRow[] => {
  const groups = new Map<string, { readonly key: TotalsRow; readonly members: Row[] }>();
  if (groupBy.length === 0) groups.set("", { key: [], members: [] });
  for (const row of matchingRows(rows, kind, filter)) {
    let keys: TotalsRow[] = [[]];
    for (const name of groupBy) {
      const values = valuesOf(row, name);
      keys = keys.flatMap((key) => (values.length > 0 ? values : [undefined]).map((value) => [...key, value]));
    }
    for (const key of keys) {
      const group = groups.get(key.join()) ?? { key, members: [] };
      groups.set(key.join(), group);
      group.members.push(row);
    }
  }
  return [...groups.values()].map(({ key, members }) => {
    const values = members.flatMap((row) => valuesOf(row, totalOf ?? "")).map(Number);
    const range = values.length > 0 ? [Math.min(...values), Math.max(...values)] : [undefined, undefined];
    return [...key, members.length, values.reduce((sum, value) => sum + value, 0), ...range];
  });
};
