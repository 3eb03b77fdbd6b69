import type { ChangeId, Uuid } from "@concordat/crdt";
import type { ArchiveRow } from "@concordat/replica";
import type { Tables } from "./bridge-options.js";
import { isolateRejections, type Rejection } from "./rejections.js";
import { type Sql, tryStatements } from "./sql-transaction.js";
import { encodeRow, readTables, type TableWrite, writeStatements } from "./table-statements.js";

/** A row of `bridge_rows`. The bridge keeps these facts itself, so that the application's tables need not. */
interface StoredRow {
  readonly uuid: Uuid;
  readonly kind: string;
  readonly created: ChangeId;
  readonly archived: boolean;
  readonly changedMicros: number;
}

export interface RowChange {
  readonly uuid: Uuid;
  readonly kind: string;
  readonly stored: StoredRow | undefined;
  /** The entry's values, or `undefined` to delete its row. */
  readonly row: Omit<ArchiveRow, "date"> | undefined;
  readonly isArchived: boolean;
}

export const readStoredRows = async (sql: Sql, uuids: readonly Uuid[]): Promise<ReadonlyMap<Uuid, StoredRow>> => {
  const rows = await sql<StoredRow>(
    'select uuid, kind, created, archived, changed_micros::float8 as "changedMicros" from bridge_rows where uuid = any($1)',
    uuids,
  );
  return new Map(rows.map((row) => [row.uuid, row]));
};

/** Applies changes to the application's tables and to `bridge_rows`, and returns the changes that were rejected. */
export const storeChanges = async (sql: Sql, tables: Tables, changes: readonly RowChange[]): Promise<Rejection[]> => {
  if (changes.length === 0) return [];
  const writes: (RowChange & TableWrite)[] = [];
  const rejections: Rejection[] = [];
  for (const change of changes.filter((one) => !isOutdated(one))) {
    try {
      writes.push({ ...change, ...mapChange(tables, change) });
    } catch (error) {
      rejections.push({ uuid: change.uuid, kind: change.kind, error: `toColumns failed: ${String(error)}` });
    }
  }
  // Deletions come first, and children before their parents. The other writes follow, with the parents first.
  const rank = ({ kind, row }: RowChange): number => (row ? 1 : -1) * (1 + Object.keys(tables).indexOf(kind));
  writes.sort((one, other) => rank(one) - rank(other));
  const described = await readTables(sql, tables);
  const onDiscarded = (uuid: Uuid): void => {
    const kind = changes.find((change) => change.uuid === uuid)?.kind;
    rejections.push({ uuid, kind, error: "A trigger of the table has discarded the row." });
  };
  const failed = await isolateRejections(
    writes,
    (groups) =>
      tryStatements(
        sql,
        groups.map((group) => writeStatements(described, group)),
        onDiscarded,
      ),
    // The entries that one transaction wrote have the same timestamp.
    ({ row, stored }) => row?.changedAt.ts ?? stored?.created.ts,
  );
  rejections.push(...failed);
  const rejected = new Set(rejections.map(({ uuid }) => uuid));
  await recordStored(
    sql,
    changes.filter(({ uuid }) => !rejected.has(uuid)),
  );
  return rejections;
};

/** Retention and the feed read an entry at different times. Of an archived entry, the newer values stay. */
const isOutdated = ({ isArchived, row, stored }: RowChange): boolean =>
  isArchived && (stored?.changedMicros ?? 0) > (row?.changedAt.ts ?? 0);

const mapChange = (tables: Tables, { isArchived, kind, row, stored, uuid }: RowChange): TableWrite => {
  if (row === undefined) return { uuid, kind, deleteFrom: kind };
  const columns = tables[kind]?.toColumns(
    { ...row.rest, ...row.attributes },
    { uuid, createdAt: row.createdAt, isArchived },
  );
  if (typeof columns !== "object" || columns === null || typeof columns.then === "function")
    throw new TypeError(`Expected an object with the columns' values, but got ${String(columns)}.`);
  return {
    uuid,
    kind,
    deleteFrom: stored?.kind === kind ? undefined : stored?.kind,
    values: encodeRow({ ...columns, uuid }),
  };
};

const recordStored = async (sql: Sql, changes: readonly RowChange[]): Promise<void> => {
  if (changes.length === 0) return;
  const written = changes.flatMap((change) => {
    const { isArchived, kind, row, stored, uuid } = change;
    const micros = isOutdated(change) ? stored?.changedMicros : row?.changedAt.ts;
    return row ? { uuid, kind, created: row.createdAt, archived: isArchived, changed_micros: micros } : [];
  });
  await sql(
    `with deleted as (delete from bridge_rows where uuid = any($1))
     insert into bridge_rows as known select * from jsonb_populate_recordset(null::bridge_rows, $2)
     on conflict (uuid) do update set (uuid, kind, created, archived, changed_micros) = row(excluded.*)
     where known is distinct from excluded`,
    changes.flatMap(({ row, uuid }) => (row ? [] : uuid)),
    JSON.stringify(written),
  );
};
