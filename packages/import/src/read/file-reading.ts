import { TextError } from "@concordat/config";
import { parsePrice } from "../cell/currency.js";
import type { ImportOptions } from "./import-options.js";
import type { JsonPlan } from "./json-plan.js";
import type { LdifPlan } from "./ldif.js";
import { type ImportPlan, rowsOf } from "./plan.js";
import type { Row } from "./row.js";
import type { ColumnPlan, TablePlan } from "./table-plan.js";
import { tableRows } from "./table-rows.js";

/**
 * The settings on which the derived UUIDs of a file's rows depend. A reading contains none of the file's values. Nodes
 * store readings as JSON, so a new field must be optional.
 */
export type FileReading = (JsonPlan | LdifPlan | TableReading) & { readonly encoding: string };

interface TableReading extends Pick<TablePlan, "kind" | "separator" | "decimal" | "nulls"> {
  readonly columns: readonly ColumnReading[];
  /** Whether the column names come from `--columns`, so that they say nothing about the file. */
  readonly hasGivenNames: boolean;
}

interface ColumnReading extends Pick<ColumnPlan, "name" | "path" | "use" | "isText" | "hasTruths" | "reference"> {
  readonly dropsCurrency: boolean;
  readonly ownNulls: readonly string[];
}

export const describeReading = (plan: ImportPlan, encoding: string, options: ImportOptions = {}): FileReading => {
  if (plan.kind !== "table") return { ...plan, encoding };
  const { kind, separator, decimal, nulls } = plan;
  const columns = plan.columns.map(
    ({ name, path, use, isText, hasTruths, reference, declaredType, ownNulls = [] }) => ({
      name,
      path,
      use,
      isText,
      hasTruths,
      ownNulls,
      dropsCurrency: declaredType === "number",
      ...(reference && { reference }),
    }),
  );
  return { kind, encoding, separator, decimal, nulls, columns, hasGivenNames: options.columns !== undefined };
};

/**
 * Returns the readings that a CSV file probably had before a declaration or a flag was added. A node has no record of
 * the readings on other nodes, and old notes do not record any readings.
 */
export const guessReadings = (plan: ImportPlan, own: FileReading, options: ImportOptions): readonly FileReading[] => {
  if (plan.kind !== "table" || own.kind !== "table") return [];
  const withColumns = (change: (column: ColumnReading) => Partial<ColumnReading> | false): typeof own => ({
    ...own,
    columns: own.columns.map((column) => ({ ...column, ...change(column) })),
  });
  const prices = plan.columns.filter(({ currency, sample }) => currency ?? parsePrice(sample)).map(({ name }) => name);
  const repriced = [prices, ...prices.map((name) => [name])].map((names) =>
    withColumns(
      ({ name, dropsCurrency, isText }) =>
        names.includes(name) && { dropsCurrency: isText || !dropsCurrency, isText: false },
    ),
  );
  const plain = withColumns(({ name, reference }) => ({
    ownNulls: [],
    isText: reference !== undefined,
    ...(prices.includes(name) && { dropsCurrency: false }),
  }));
  return [
    ...repriced,
    // The prices may be the only numbers that reveal the decimal separator.
    ...(prices.length > 0 ? repriced.map((reading) => ({ ...reading, decimal: undefined })) : []),
    ...(options.decimal ? (["comma", "point"] as const).map((decimal) => ({ ...own, decimal })) : []),
    withColumns(() => ({ ownNulls: [] })),
    withColumns(({ reference }) => ({ isText: reference !== undefined })),
    { ...own, nulls: undefined },
    { ...plain, nulls: undefined },
  ];
};

/** Returns whether two readings could be readings of the same rows. */
export const mayShareRows = (one: FileReading, other: FileReading): boolean => {
  if (one.kind === "json" && other.kind === "json") return one.rows[0] === other.rows[0];
  if (one.kind !== "table" || other.kind !== "table") return one.kind === other.kind;
  const mayBeRenamed = (one.hasGivenNames || other.hasGivenNames) && one.columns.length === other.columns.length;
  return mayBeRenamed || headerLetters(one) === headerLetters(other);
};

/** Returns the part of a header row that depends neither on the separator nor on the encoding. */
const headerLetters = ({ columns }: TableReading): string =>
  columns.map(({ name }) => name.replace(/\W/g, "").toLowerCase()).join("");

/** Returns whether two readings store a row's values in the same attributes. */
export const haveSameAttributes = (one: FileReading, other: FileReading): boolean =>
  JSON.stringify(attributePaths(one)) === JSON.stringify(attributePaths(other));

/** Returns `other` with the decimal separator of `one`, or `undefined` unless their separators are opposite. */
export const withOppositeDecimal = (one: FileReading, other: FileReading): FileReading | undefined =>
  one.kind === "table" && other.kind === "table" && one.decimal && other.decimal && one.decimal !== other.decimal
    ? { ...other, decimal: one.decimal }
    : undefined;

const attributePaths = (reading: FileReading): readonly (readonly string[])[] => {
  if (reading.kind === "table") return reading.columns.map(({ path }) => path);
  return reading.kind === "json" ? [reading.rows] : [];
};

/** Reads the rows that an import with this reading could have written. Only their lines and identities are exact. */
export const rereadRows = (text: AsyncIterable<string>, reading: FileReading): AsyncGenerator<Row> => {
  if (reading.kind !== "table") return untilUnreadable(rowsOf(text, reading));
  const columns = reading.columns.map(
    (column): ColumnPlan => ({
      ...column,
      declaredType: column.dropsCurrency ? "number" : undefined,
      type: "text",
      isSet: false,
      isWhole: false,
      sample: "",
    }),
  );
  const plan = { ...reading, columns, linesAbove: 0, titles: [], hasShortRows: true, hasUuids: false, notes: [] };
  return untilUnreadable(tableRows(text, plan, { skipsInvalidRows: true }));
};

/** Ends without an error where an import of the rows would stop. */
export async function* untilUnreadable(rows: AsyncIterable<Row>): AsyncGenerator<Row> {
  try {
    yield* rows;
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
  }
}
