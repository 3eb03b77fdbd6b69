import type { ChangeId, Uuid } from "@concordat/crdt";
import { type Sql, uuidArray } from "../sql/sql-transaction.js";
import type { Turn } from "../turn/turn.js";
import type { RowVersion, Stamp } from "./row-version.js";

/** The record of an entry in `bridge_rows`. The bridge keeps it, so that the application's tables need not. */
export interface StoredRow {
  readonly uuid: Uuid;
  readonly kind: string;
  readonly archived: boolean;
  readonly version: RowVersion;
  readonly facts: RowFacts;
}

/**
 * These facts and the stamps are stored in the column `created`. Another column would break the statements of a 1.1
 * bridge, and another table would need a grant.
 */
export interface RowFacts {
  readonly parent?: Uuid | undefined;
  /** The number of the table's column `uuid`, which changes if the column is dropped and added again. */
  readonly column?: number | undefined;
  /** The checksum of the mapped values that were last written, if a trigger of the table can alter them. */
  readonly checksum?: number | undefined;
  /** The entry's date under the kind's retention rule, and the period of that rule. */
  readonly dateMs?: number | undefined;
  readonly keepMs?: number | undefined;
  /** Since when the table has no row for the entry. The record stays, so that no backup can bring the row back. */
  readonly deletedMs?: number | undefined;
  /**
   * Whose retention rule may have deleted the entry. The doubt outlasts the rule. It is `unknown` while the deletion of
   * an entry without a row has arrived only in part.
   */
  readonly expiry?: "own" | "foreign" | "unknown" | undefined;
  /** The entry's `changedMicros` when it was last set aside. A decision applies only to that state. */
  readonly heldMicros?: number | undefined;
  /** `bridge_decide` writes `keep` or `follow`. The bridge changes `keep` to `kept` once it has obeyed. */
  readonly decision?: "keep" | "follow" | "kept" | undefined;
}

interface TableRow extends Pick<StoredRow, "uuid" | "kind" | "archived"> {
  readonly created: ChangeId & RowFacts & { readonly stamps: readonly Stamp[] | undefined };
  readonly changed_micros: number;
}

export const hasRow = (stored: StoredRow | undefined): boolean =>
  stored !== undefined && stored.facts.deletedMs === undefined;

interface StoredRows {
  readonly byUuid: ReadonlyMap<Uuid, StoredRow>;
  readonly setAside: ReadonlySet<Uuid>;
}

export const readStoredRows = async (sql: Sql, uuids: readonly Uuid[]): Promise<StoredRows> => {
  const [found] = await sql.select<{ rows: TableRow[] | null; rejected: Uuid[] }>(
    `select (select json_agg(bridge_rows) from bridge_rows where uuid = any($1)) as rows,
       array(select uuid from bridge_rejected where rejected_by = 'postgres' and uuid = any($1)) as rejected`,
    uuidArray(uuids),
  );
  return { byUuid: new Map(found?.rows?.map((row) => [row.uuid, parseRow(row)])), setAside: new Set(found?.rejected) };
};

const parseRow = ({ changed_micros, created: { server, stamps, ts, ...facts }, ...row }: TableRow): StoredRow => ({
  ...row,
  version: { created: { server, ts }, changedMicros: changed_micros, stamps },
  facts,
});

/** Returns the recorded children of `parents`. The node cannot list the children that it has deleted or lost. */
export const readStoredChildren = async ({ sql }: Turn, parents: readonly Uuid[]): Promise<Uuid[]> => {
  if (parents.length === 0) return [];
  const children = "select uuid from bridge_rows where not archived and (created ->> 'parent')::uuid";
  // A partial index has no statistics, so PostgreSQL would scan the table for a long list of parents.
  const query = `select uuid from unnest($1::uuid[]) as parent, lateral (${children} = parent offset 0) as children`;
  const rows = await sql.select<{ uuid: Uuid }>(query, uuidArray(parents));
  return rows.map(({ uuid }) => uuid);
};

/** Writes the records `added` and `changed`, and deletes the records `forgotten`. */
export const writeStoredRows = async (
  sql: Sql,
  { added, changed, forgotten }: Record<"added" | "changed", readonly StoredRow[]> & { forgotten: readonly Uuid[] },
): Promise<void> => {
  if (added.length + changed.length + forgotten.length === 0) return;
  await sql.run(
    `with forgotten as (delete from bridge_rows where uuid = any($1)),
       added as (insert into bridge_rows select * from json_populate_recordset(null::bridge_rows, $2))
     insert into bridge_rows as known select * from json_populate_recordset(null::bridge_rows, $3)
     on conflict (uuid) do update set (kind, created, archived, changed_micros) =
       (excluded.kind, excluded.created, excluded.archived, excluded.changed_micros)
     where known is distinct from excluded`,
    uuidArray(forgotten),
    JSON.stringify(added.map(formatRow)),
    JSON.stringify(changed.map(formatRow)),
  );
};

const formatRow = ({ archived, facts, kind, uuid, version }: StoredRow): TableRow => ({
  uuid,
  kind,
  created: { server: version.created.server, ts: version.created.ts, stamps: version.stamps, ...facts },
  archived,
  changed_micros: version.changedMicros,
});
