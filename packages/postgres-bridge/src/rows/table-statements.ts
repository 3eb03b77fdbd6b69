import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "@concordat/replica";
import { jsonbText } from "@concordat/storage-postgres";
import { type Sql, uuidArray } from "../sql/sql-transaction.js";
import { GIVEN_UUIDS, type Statement } from "../sql/try-statements.js";
import type { Tables } from "../turn/bridge-options.js";
import { groupBy } from "../turn/rejections.js";

/** The errors of the statements that a trigger has skipped. */
export const SKIPPED = {
  delete: "A trigger of the table has skipped the deletion.",
  write: "A trigger of the table has skipped the update.",
} as const;

/** The error of a deletion that has also removed an endangered row. That row's UUID follows. */
export const CASCADED = "Cascade: the deletion would also remove the row of the entry";

/** The bits of `pg_trigger.tgtype`. */
const [BEFORE_EACH_ROW, ON_DELETE, ON_UPDATE] = [0b11, 0b1000, 0b10000];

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
  /** Whether a trigger of the table or of a partition can skip an update or a deletion. */
  readonly canVeto: boolean;
  /** Whether the table skips redundant updates. The update of a row that a trigger adjusts can be redundant. */
  readonly skipsRedundant: boolean;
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
  /** Whether the write brings a change of the entry. A trigger may skip any other update. */
  readonly isEdit?: boolean;
  /** Whether that change affects a mapped value, so that the row must not stay as it is. */
  readonly changesColumn?: boolean;
  /** The checksum of `values`, if a trigger of the table can alter them. */
  readonly checksum?: number;
  /** Whether the row outlives its parent. It has to drop its reference before the parent can be deleted. */
  readonly isOrphan?: boolean;
  /** Whether the row must not be inserted, because only the application can have deleted it. */
  readonly isUpdate?: boolean;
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
         where tgtype & ${BEFORE_EACH_ROW} = ${BEFORE_EACH_ROW} and tgtype & ${ON_DELETE | ON_UPDATE} > 0
           and relkind in ('r', 'p') and relation in (tgrelid, pg_partition_root(tgrelid))
       ) as "canVeto",
       exists (
         select from pg_trigger where tgfoid = 'pg_catalog.suppress_redundant_updates_trigger'::regproc
           and relation in (tgrelid, pg_partition_root(tgrelid))
       ) as "skipsRedundant",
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

/**
 * Returns the statements that apply `writes`. They return the UUIDs of the written rows that the table still lacks.
 *
 * @param endangered the rows that the deletions must not remove.
 */
export const writeStatements = (
  tables: readonly Table[],
  writes: readonly TableWrite[],
  endangered: readonly Uuid[],
): Statement[] => {
  const early = selectEarly(tables, writes);
  const late = writes.filter((write) => !early.has(write));
  const deleted = writes.filter(({ deleteFrom }) => deleteFrom !== undefined);
  const parents = new Set(deleted.map(({ parent }) => parent));
  const deletedUuids = new Set(deleted.map(({ uuid }) => uuid));
  // A trigger may skip a child that it has marked as deleted before. The parent's row then speaks for the family.
  const isChecked = ({ parent, uuid }: TableWrite): boolean =>
    parents.has(uuid) || parent === undefined || !deletedUuids.has(parent);
  const listUuids = (some: readonly TableWrite[]): Uuid[] => some.map(({ uuid }) => uuid);
  // Children are deleted before their parents, and written after them.
  const deletions = tables.toReversed().flatMap((table) => {
    const own = deleted.filter(({ deleteFrom }) => deleteFrom === table.kind);
    return own.length > 0 ? deleteStatements(table, listUuids(own), listUuids(own.filter(isChecked))) : [];
  });
  const rest = [...deletions, ...groupRows(tables, late).flatMap(upsert)];
  const isGuarded = deletions.length > 0 && endangered.length > 0;
  return [
    ...groupRows(tables, [...early]).flatMap(upsert),
    ...(isGuarded ? expectKept(rest, tables, endangered) : rest),
  ];
};

/** Fails the attempt if one of the rows `uuids` exists before `statements`, but not afterwards. */
const expectKept = (
  statements: readonly Statement[],
  tables: readonly Table[],
  uuids: readonly Uuid[],
): Statement[] => {
  const [setting, value] = ["'concordat.endangered'", uuidArray(uuids)];
  const present = tables.map(({ name }) => `select uuid from ${name} where uuid = any(${GIVEN_UUIDS})`).join(" union ");
  const remember = `select null where set_config(${setting}, array(${present})::text, true) is null`;
  const check = `select ('${CASCADED} ' || uuid)::integer from (
      select unnest(nullif(current_setting(${setting}, true), '')::uuid[]) except (${present})
    ) as lost (uuid) where $1 is not null`;
  return [{ text: remember, value }, ...statements, { text: check, value }];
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

/** @param checked the rows whose deletion no trigger may skip. */
const deleteStatements = ({ canVeto, name }: Table, uuids: readonly Uuid[], checked: readonly Uuid[]): Statement[] => {
  const deletion = {
    text: `delete from ${name} where uuid = any(${GIVEN_UUIDS}) returning null`,
    value: uuidArray(uuids),
  };
  const rows = { text: `${name} as stored where stored.uuid = any(${GIVEN_UUIDS})`, value: uuidArray(checked) };
  return canVeto ? expectChanged([deletion], rows, "location", SKIPPED.delete) : [deletion];
};

/**
 * What a statement must change about a row. A trigger that writes the row itself, as for a soft deletion, changes the
 * location. So does a trigger that returns `old`, which leaves the content as it is.
 */
const ROW_ASPECTS = {
  location: "stored.tableoid::text || stored.ctid::text",
  content: "sha256(textsend(row(stored.*)::text))::text",
} as const;

type RowAspect = keyof typeof ROW_ASPECTS;

/**
 * Fails the attempt if `statements` leave an aspect of one of `rows` unchanged. Plain SQL cannot raise an error, so an
 * invalid cast does that.
 *
 * @param rows a `from` and a `where` clause, in which the table is named `stored`.
 */
const expectChanged = (statements: Statement[], rows: Statement, aspect: RowAspect, error: string): Statement[] => {
  const [value, setting] = [ROW_ASPECTS[aspect], `'concordat.${aspect}s'`];
  // Without the lock, another transaction could change the row in the meantime.
  const values = `array(select ${value} from ${rows.text} for no key update of stored)`;
  const remember = `select null where set_config(${setting}, ${values}::text, true) is null`;
  const check = `select ('${error} ' || stored.uuid)::integer from ${rows.text}
    and ${value} in (select unnest(nullif(current_setting(${setting}, true), '')::text[]))`;
  return [{ ...rows, text: remember }, ...statements, { ...rows, text: check }];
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
  /** The part of `value` that may be inserted. */
  readonly insertable: string;
  /** For each aspect, the part of `value` whose updates must change it, if there is such a part. */
  readonly checked: Readonly<Record<RowAspect, string | undefined>>;
  /** The item of a `from` clause that reads the rows from the parameter. */
  readonly given: string;
  /** The condition that the rows `stored` and `given` differ. It compares text, because `json` has no equality. */
  readonly differs: string;
  list(prefix?: string): string;
}

const groupRows = (tables: readonly Table[], writes: readonly TableWrite[]): RowGroup[] =>
  tables.flatMap(({ canVeto, isIndexed, kind, name, skipsRedundant, types }) => {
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
      const edits = canVeto && !skipsRedundant ? group.filter(({ isEdit }) => isEdit) : [];
      const [content, location] = [
        edits.filter(({ changesColumn }) => changesColumn),
        edits.filter(({ changesColumn }) => !changesColumn),
      ].map((some) => (some.length > 0 ? toJsonArray(some) : undefined));
      return {
        name,
        isIndexed,
        uuids: group.map(({ uuid }) => uuid),
        value: toJsonArray(group),
        insertable: toJsonArray(group.filter(({ isUpdate }) => !isUpdate)),
        checked: { content, location },
        given: `jsonb_to_recordset($1::jsonb) as given (${columns.map((column) => `${quote(column)} ${types[column]}`).join()})`,
        differs: `row(${list("stored.")})::text <> row(${list("given.")})::text`,
        list,
      };
    });
  });

const toJsonArray = (rows: readonly Required<TableWrite>[]): string =>
  `[${rows.map(({ values }) => values.json).join()}]`;

/**
 * `on conflict` would need a unique index on `uuid`, which a table that is partitioned by date cannot have. It would
 * also fire insert triggers and advance sequences for existing rows.
 */
const upsert = ({
  checked,
  differs,
  given,
  insertable,
  isIndexed,
  list,
  name,
  uuids,
  value,
}: RowGroup): Statement[] => {
  // Without `offset 0`, PostgreSQL scans the whole table for each batch until it has tens of thousands of rows.
  const isPresent = `exists (select from ${name} as found where found.uuid = given.uuid${isIndexed ? " offset 0" : ""})`;
  const isMissing = `not ${isPresent}`;
  const changed = `${given} where stored.uuid = given.uuid and ${differs}${isIndexed ? ` and ${isPresent}` : ""}`;
  const update = {
    text: `update ${name} as stored set (${list()}) = row(${list("given.")}) from ${changed} returning null`,
    value,
  };
  const rows = `${name} as stored, ${changed}`;
  const checking = (statements: Statement[], aspect: RowAspect): Statement[] =>
    checked[aspect]
      ? expectChanged(statements, { text: rows, value: checked[aspect] }, aspect, SKIPPED.write)
      : statements;
  return [
    ...checking(checking([update], "location"), "content"),
    {
      text: `insert into ${name} (${list()}) select * from ${given} where ${isMissing} returning null`,
      value: insertable,
    },
    {
      text: `select jsonb_agg(uuid) from unnest($1::uuid[]) as given (uuid) where ${isMissing}`,
      value: uuidArray(uuids),
    },
  ];
};

const quote = (column: string): string => `"${column.replaceAll('"', '""')}"`;
