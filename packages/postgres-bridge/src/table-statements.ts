import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "@concordat/replica";
import { jsonbText } from "@concordat/storage-postgres";
import type { Tables } from "./bridge-options.js";
import { groupBy } from "./rejections.js";
import type { Sql, Statement } from "./sql-transaction.js";

/** A table of the application, as PostgreSQL's catalogue describes it. */
interface Table {
  readonly kind: string;
  /** The table's name, quoted where necessary. */
  readonly name: string;
  /** The SQL type of each column. */
  readonly types: Readonly<Record<string, string>>;
}

interface EncodedRow {
  readonly columns: readonly string[];
  readonly json: string;
}

export interface TableWrite {
  readonly uuid: Uuid;
  readonly kind: string;
  /** The kind whose table must no longer have the row. */
  readonly deleteFrom: string | undefined;
  readonly values?: EncodedRow;
}

/** Reads the definitions of the tables. They are not cached, because the application may migrate them at any time. */
export const readTables = (sql: Sql, tables: Tables): Promise<Table[]> =>
  sql(
    `select kind, relation::text as name,
       (select jsonb_object_agg(attname, format_type(atttypid, atttypmod)) from pg_attribute
        where attrelid = relation and attnum > 0 and not attisdropped) as types
     from unnest($1::text[], $2::regclass[]) with ordinality as given (kind, relation, place) order by place`,
    Object.keys(tables),
    Object.values(tables).map(({ name }) => name),
  );

export const encodeRow = (values: Readonly<Record<string, unknown>>): EncodedRow => {
  const withNulls = Object.fromEntries(Object.entries(values).map(([column, value]) => [column, value ?? null]));
  return { columns: Object.keys(values), json: jsonbText(JSON.stringify(withNulls, encodeValue)) };
};

/** Converts the values that JSON would reject or turn into null to strings, which PostgreSQL parses or rejects. */
function encodeValue(this: Readonly<Record<string, unknown>>, key: string, json: unknown): unknown {
  const value = this[key];
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString("hex")}`;
  const isInvalidDate = value instanceof Date && json === null;
  const isNotFinite = typeof value === "number" && !Number.isFinite(value);
  return typeof value === "bigint" || isInvalidDate || isNotFinite ? String(value) : json;
}

/** Returns the statements that apply `writes`. They return the UUIDs of the rows that a trigger has discarded. */
export const writeStatements = (tables: readonly Table[], writes: readonly TableWrite[]): Statement[] => [
  ...tables.toReversed().flatMap(({ kind, name }) => {
    const uuids = writes.flatMap(({ deleteFrom, uuid }) => (deleteFrom === kind ? uuid : []));
    const text = `delete from ${name} where uuid = any($1::uuid[]) returning null`;
    return uuids.length > 0 ? { text, value: `{${uuids.join()}}` } : [];
  }),
  ...tables.flatMap((table) => {
    const rows = writes.flatMap(({ kind, values }) => (kind === table.kind && values) || []);
    return groupBy(rows, ({ columns }) => JSON.stringify(columns)).flatMap((group) => {
      const value = `[${group.map(({ json }) => json).join()}]`;
      return upsertTexts(table, group[0].columns).map((text) => ({ text, value }));
    });
  }),
];

/**
 * `on conflict` would need a unique index on `uuid`, which a table that is partitioned by date cannot have. It would also
 * fire insert triggers and advance sequences for existing rows. Rows are compared as text, because `json` has no equality.
 */
const upsertTexts = ({ kind, name, types }: Table, columns: readonly string[]): string[] => {
  const unknown = columns.find((column) => !Object.hasOwn(types, column));
  if (unknown !== undefined)
    throw new ReplicaError(
      "invalid_argument",
      `The table ${name} has no column "${unknown}". Add the column, or correct the mapping of the kind "${kind}".`,
    );
  const list = (prefix = ""): string => columns.map((column) => prefix + quote(column)).join();
  const given = `jsonb_to_recordset($1::jsonb) as given (${columns.map((column) => `${quote(column)} ${types[column]}`).join()})`;
  const missing = `${given} where not exists (select from ${name} as stored where stored.uuid = given.uuid)`;
  return [
    `update ${name} as stored set (${list()}) = row(${list("given.")}) from ${given}
     where stored.uuid = given.uuid and row(${list("stored.")})::text <> row(${list("given.")})::text returning null`,
    `insert into ${name} (${list()}) select * from ${missing} returning null`,
    `select jsonb_agg(uuid) from ${missing}`,
  ];
};

const quote = (column: string): string => `"${column.replaceAll('"', '""')}"`;
