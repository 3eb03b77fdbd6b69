import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "@concordat/replica";
import { jsonbText } from "@concordat/storage-postgres";
import { type Sql, uuidArray } from "../sql/sql-transaction.js";
import { GIVEN_UUIDS, type Statement } from "../sql/try-statements.js";
import type { Tables } from "../turn/bridge-options.js";
import { groupBy } from "../turn/rejections.js";

/** The error of a deletion that a trigger has skipped. */
export const VETOED = "A trigger of the table has skipped the deletion.";

/** The bit of `pg_trigger.tgtype` for a trigger that runs on deletions. */
const ON_DELETE = 0b1000;

/** The bits of `pg_trigger.tgtype` for a trigger that runs before the deletion of each row. */
const BEFORE_DELETE_ROW = 0b1011;

/** A table of the application, as PostgreSQL's catalogue describes it. */
export interface Table {
  readonly kind: string;
  /** The table's name, quoted where necessary. */
  readonly name: string;
  /** The SQL type of each column. */
  readonly types: Readonly<Record<string, string>>;
  /** The number of the column `uuid`. */
  readonly uuidColumn: number;
  /** Whether the table is not partitioned, and has a unique index that begins with the column `uuid`. */
  readonly isIndexed: boolean;
  /** The numbers of the columns that have been dropped. */
  readonly droppedColumns: readonly number[];
  /** Whether a trigger of the table can skip a deletion. */
  readonly canVeto: boolean;
  /**
   * The tables whose deletions a foreign key of this table blocks or follows at once. Without a foreign key, a trigger
   * of such a table may do the same.
   */
  readonly immediateParents: readonly string[];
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
  /** Whether the row outlives its parent. It has to drop its reference before the parent can be deleted. */
  readonly isOrphan?: boolean;
  readonly parent?: Uuid | undefined;
}

/** Reads the definitions of the tables. They are not cached, because the application may migrate them at any time. */
export const readTables = async (sql: Sql, tables: Tables): Promise<Table[]> => {
  const described = await sql.select<Table>(
    `select kind, relation::text as name, columns.*,
       array(select attnum from pg_attribute where attrelid = relation and attisdropped) as "droppedColumns",
       exists (
         select from pg_index join pg_class on pg_class.oid = indrelid
         where indrelid = relation and not relhassubclass and indkey[0] = "uuidColumn"
           and indisunique and indisvalid and indpred is null
       ) as "isIndexed",
       exists (
         select from pg_trigger join pg_class on pg_class.oid = tgrelid
         where tgrelid = relation and relkind in ('r', 'p') and tgtype & ${BEFORE_DELETE_ROW} = ${BEFORE_DELETE_ROW}
       ) as "canVeto",
       array(
         select confrelid::regclass::text from pg_constraint
         where conrelid = relation and contype = 'f' and (not condeferrable or confdeltype <> 'a')
         union select tgrelid::regclass::text from pg_trigger
         where tgrelid = any($2::regclass[]) and not tgisinternal and tgtype & ${ON_DELETE} > 0
           and not exists (select from pg_constraint where conrelid = relation and confrelid = tgrelid)
       ) as "immediateParents"
     from unnest($1::text[], $2::regclass[]) with ordinality as given (kind, relation, place), lateral (
       select jsonb_object_agg(attname, format_type(atttypid, atttypmod)) as types,
         min(attnum) filter (where attname = 'uuid') as "uuidColumn"
       from pg_attribute where attrelid = relation and attnum > 0 and not attisdropped
     ) as columns order by place`,
    Object.keys(tables),
    Object.values(tables).map(({ name }) => name),
  );
  const unlinked = described.find(({ uuidColumn }) => !uuidColumn);
  if (unlinked === undefined) return described;
  throw new ReplicaError(
    "invalid_argument",
    `The table ${unlinked.name} has no column "uuid". Add the column, and declare it in your ORM. If a migration has dropped it, also restore its values from a backup.`,
  );
};

/** Returns those of `uuids` that have a row in a table. */
export const readPresentRows = async (sql: Sql, table: string, uuids: readonly Uuid[]): Promise<Set<Uuid>> => {
  if (uuids.length === 0) return new Set();
  const rows = await sql.select<{ uuid: Uuid }>(`select uuid from ${table} where uuid = any($1)`, uuidArray(uuids));
  return new Set(rows.map(({ uuid }) => uuid));
};

export const encodeRow = (uuid: Uuid, columns: Readonly<Record<string, unknown>>): EncodedRow => {
  const values: Record<string, unknown> = { ...columns, uuid };
  // A column that is `undefined` has no key in the JSON object, which PostgreSQL reads as NULL.
  const json = Object.values(values).every(isPlain) ? jsonbText(JSON.stringify(values)) : encodeJson(values);
  return { columns: Object.keys(values), json };
};

/** Most rows need no conversion, and `JSON.stringify` is much faster without one. */
const isPlain = (value: unknown): boolean =>
  value === undefined || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);

export const encodeJson = (value: unknown): string => jsonbText(JSON.stringify(value, encodeValue));

/** Converts the values that JSON would reject or turn into null to strings, which PostgreSQL parses or rejects. */
function encodeValue(this: Readonly<Record<string, unknown>>, key: string, json: unknown): unknown {
  const value = this[key];
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString("hex")}`;
  const isInvalidDate = value instanceof Date && json === null;
  const isNotFinite = typeof value === "number" && !Number.isFinite(value);
  return typeof value === "bigint" || isInvalidDate || isNotFinite ? String(value) : json;
}

/** Returns the statements that apply `writes`. They return the UUIDs of the rows that a trigger has discarded. */
export const writeStatements = (tables: readonly Table[], writes: readonly TableWrite[]): Statement[] => {
  const early = selectEarly(tables, writes);
  const late = writes.filter((write) => !early.has(write));
  const deleted = writes.filter(({ deleteFrom }) => deleteFrom !== undefined);
  const parents = new Set(deleted.map(({ parent }) => parent));
  // Children are deleted before their parents, and written after them.
  const deletions = tables.toReversed().flatMap((table) => {
    const uuids = deleted.filter(({ deleteFrom }) => deleteFrom === table.kind).map(({ uuid }) => uuid);
    return uuids.length > 0 ? deleteStatements(table, uuids, parents) : [];
  });
  return [...groupRows(tables, [...early]).flatMap(upsert), ...deletions, ...groupRows(tables, late).flatMap(upsert)];
};

/**
 * Returns the writes that must precede the deletions, which are the orphans and their new parents. If the foreign key
 * allows it, a move to a new parent waits instead, because that parent may need a unique value of the deleted parent.
 */
const selectEarly = (tables: readonly Table[], writes: readonly TableWrite[]): Set<TableWrite> => {
  const orphans = writes.filter(({ isOrphan }) => isOrphan);
  const byUuid = new Map(orphans.length > 0 ? writes.map((write) => [write.uuid, write]) : []);
  const tableOf = (write: TableWrite): Table => tables.find(({ kind }) => kind === write.kind) as Table;
  const mayWait = (orphan: TableWrite): boolean => {
    const parent = orphan.parent && byUuid.get(orphan.parent);
    return parent?.values !== undefined && !tableOf(orphan).immediateParents.includes(tableOf(parent).name);
  };
  const early = new Set(orphans.filter((orphan) => !mayWait(orphan)));
  for (const write of early) early.add((write.parent && byUuid.get(write.parent)) || write);
  return early;
};

/**
 * A parent's row that its deletion leaves untouched has to fail the attempt, so that its children stay too. Plain SQL
 * cannot raise an error, so an invalid cast does that. A soft deletion updates the row, which changes its location.
 */
const deleteStatements = (
  { canVeto, name }: Table,
  uuids: readonly Uuid[],
  parents: ReadonlySet<Uuid | undefined>,
): Statement[] => {
  const rows = `${name} where uuid = any(${GIVEN_UUIDS})`;
  const deletion = { text: `delete from ${rows} returning null`, value: uuidArray(uuids) };
  if (!canVeto) return [deletion];
  const value = uuidArray(uuids.filter((uuid) => parents.has(uuid)));
  const [location, setting] = ["tableoid::text || ctid::text", "'concordat.locations'"];
  const remember = `select null where set_config(${setting}, array(select ${location} from ${rows})::text, true) is null`;
  const check = `select ('${VETOED} ' || uuid)::integer from ${rows}
    and ${location} in (select unnest(nullif(current_setting(${setting}, true), '')::text[]))`;
  return [{ text: remember, value }, deletion, { text: check, value }];
};

/** Returns statements that select the UUIDs of the rows that `writes` would not change. */
export const comparingStatements = (tables: readonly Table[], writes: readonly TableWrite[]): Statement[] =>
  groupRows(tables, writes).map(({ differs, given, name, value }) => ({
    text: `select jsonb_agg(given.uuid) from ${name} as stored, ${given} where stored.uuid = given.uuid and not ${differs}`,
    value,
  }));

/** Rows with the same table and the same columns, and the parts of the statements for them. */
interface RowGroup extends Pick<Table, "isIndexed" | "name"> {
  readonly uuids: readonly Uuid[];
  readonly value: string;
  /** The item of a `from` clause that reads the rows from the parameter. */
  readonly given: string;
  /** The condition that the rows `stored` and `given` differ. It compares text, because `json` has no equality. */
  readonly differs: string;
  list(prefix?: string): string;
}

const groupRows = (tables: readonly Table[], writes: readonly TableWrite[]): RowGroup[] =>
  tables.flatMap(({ isIndexed, kind, name, types }) => {
    const rows = writes.filter((write): write is Required<TableWrite> => write.kind === kind && !!write.values);
    return groupBy(rows, ({ values }) => values.columns.join("\0")).map((group) => {
      const { columns } = group[0].values;
      const unknown = columns.find((column) => !Object.hasOwn(types, column));
      if (unknown !== undefined)
        throw new ReplicaError(
          "invalid_argument",
          `The table ${name} has no column "${unknown}". Add the column, or correct the mapping of the kind "${kind}".`,
        );
      const list = (prefix = ""): string => columns.map((column) => prefix + quote(column)).join();
      return {
        name,
        isIndexed,
        uuids: group.map(({ uuid }) => uuid),
        value: `[${group.map(({ values }) => values.json).join()}]`,
        given: `jsonb_to_recordset($1::jsonb) as given (${columns.map((column) => `${quote(column)} ${types[column]}`).join()})`,
        differs: `row(${list("stored.")})::text <> row(${list("given.")})::text`,
        list,
      };
    });
  });

/**
 * `on conflict` would need a unique index on `uuid`, which a table that is partitioned by date cannot have. It would
 * also fire insert triggers and advance sequences for existing rows.
 */
const upsert = ({ differs, given, isIndexed, list, name, uuids, value }: RowGroup): Statement[] => {
  // Without `offset 0`, PostgreSQL scans the whole table for each batch until it has tens of thousands of rows.
  const isPresent = `exists (select from ${name} as found where found.uuid = given.uuid${isIndexed ? " offset 0" : ""})`;
  const isMissing = `not ${isPresent}`;
  return [
    {
      text: `update ${name} as stored set (${list()}) = row(${list("given.")}) from ${given}
        where stored.uuid = given.uuid and ${differs}${isIndexed ? ` and ${isPresent}` : ""} returning null`,
      value,
    },
    { text: `insert into ${name} (${list()}) select * from ${given} where ${isMissing} returning null`, value },
    {
      text: `select jsonb_agg(uuid) from unnest($1::uuid[]) as given (uuid) where ${isMissing}`,
      value: uuidArray(uuids),
    },
  ];
};

const quote = (column: string): string => `"${column.replaceAll('"', '""')}"`;
