import type { Value } from "@concordat/crdt";
import { mapMembers, valueToJson } from "@concordat/json";
import type { ArchiveRow } from "@concordat/replica";
import type { SchemaElement } from "hyparquet";

/** An archived entry, or a live entry, which has no date. */
export type TableRow = Omit<ArchiveRow, "date"> & { readonly date?: Date };

/** A value in its physical Parquet type. */
export type Cell = string | number | bigint | boolean | Uint8Array | null;

interface ColumnType {
  readonly element: Omit<SchemaElement, "name">;
  /** Returns `null` for a value that the column cannot store exactly. */
  readonly cellOf: (value: Value) => Cell;
}

const STRING: ColumnType = {
  element: { type: "BYTE_ARRAY", converted_type: "UTF8" },
  cellOf: (value) => (typeof value === "string" ? value : null),
};

const MICROS: ColumnType["element"] = { type: "INT64", converted_type: "TIMESTAMP_MICROS" };

const microsOf = (value: unknown): Cell => (value instanceof Date ? BigInt(value.getTime()) * 1_000n : null);

const integerOf = (value: Value): Cell => {
  if (typeof value === "bigint") return BigInt.asIntN(64, value) === value ? value : null;
  return Number.isSafeInteger(value) ? BigInt(value as number) : null;
};

const daysOf = (value: Value): Cell => {
  const ms = typeof value === "string" ? Date.parse(value) : Number.NaN;
  return !Number.isNaN(ms) && new Date(ms).toISOString() === `${value}T00:00:00.000Z` ? ms / 86_400_000 : null;
};

const TYPES = {
  string: STRING,
  // Spark cannot read Parquet's UUID type.
  uuid: STRING,
  integer: { element: { type: "INT64" }, cellOf: integerOf },
  number: { element: { type: "DOUBLE" }, cellOf: (value) => (typeof value === "number" ? value : null) },
  boolean: { element: { type: "BOOLEAN" }, cellOf: (value) => (typeof value === "boolean" ? value : null) },
  bytes: { element: { type: "BYTE_ARRAY" }, cellOf: (value) => (value instanceof Uint8Array ? value : null) },
  date: { element: MICROS, cellOf: microsOf },
  day: { element: { type: "INT32", converted_type: "DATE" }, cellOf: daysOf },
  // The writer's own JSON type rounds large integers.
  json: { element: STRING.element, cellOf: (value) => JSON.stringify(valueToJson(value)) },
} satisfies Record<string, ColumnType>;

const METADATA: readonly SchemaElement[] = [
  { name: "_uuid", ...STRING.element },
  { name: "_date", ...MICROS },
  { name: "_created", ...MICROS },
  { name: "_changed", ...MICROS },
  { name: "_rest", ...STRING.element },
];

/** Maps the entries of one kind to Parquet columns. A value that fits no column goes into the column `_rest`. */
export class TableColumns {
  readonly elements: readonly SchemaElement[];
  readonly #declared = new Map<string, ColumnType>();

  constructor(types: ArchiveRow["types"]) {
    // SQL engines ignore the case of column names. `_file` is used by the views.
    const taken = new Set([...METADATA.map(({ name }) => name), "_file"]);
    // Nodes can list the attributes in different orders, so sort them.
    for (const [name, type] of [...types].sort(([left], [right]) => (left < right ? -1 : 1))) {
      if (!taken.has(name.toLowerCase())) this.#declared.set(name, TYPES[type]);
      taken.add(name.toLowerCase());
    }
    const declared = [...this.#declared].map(([name, { element }]) => ({ name, ...element }));
    this.elements = [...declared, ...METADATA].map((element) => ({ ...element, repetition_type: "OPTIONAL" }));
  }

  /** Returns a row's cells in the order of `elements`. */
  cellsOf({ attributes, changedAt, createdAt, date, rest, uuid }: TableRow): Cell[] {
    // A stored value in `rest` takes precedence over the default that reads return in its place.
    const left = new Map(Object.entries({ ...attributes, ...rest }));
    const cells = [...this.#declared].map(([name, { cellOf }]) => {
      const value = left.get(name);
      const cell = value === undefined ? null : cellOf(value);
      if (cell !== null) left.delete(name);
      return cell;
    });
    const others = left.size === 0 ? null : JSON.stringify(mapMembers(Object.fromEntries(left), valueToJson));
    return [...cells, uuid, microsOf(date), BigInt(createdAt.ts), BigInt(changedAt.ts), others];
  }
}
