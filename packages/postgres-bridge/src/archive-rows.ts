import { type ArchiveRow, ReplicaError } from "@concordat/replica";
import type { Tables } from "./bridge-options.js";
import type { Rejection } from "./rejections.js";
import type { Sql } from "./sql-transaction.js";
import { readStoredRows, storeChanges } from "./stored-rows.js";

/**
 * Stores entries, and marks them as archived, so that their deletion by retention leaves their rows in place.
 *
 * @throws ReplicaError `retention_failed` unless all entries are stored. The transaction must then be rolled back.
 */
export const archiveRows = async (sql: Sql, tables: Tables, rows: readonly ArchiveRow[]): Promise<void> => {
  const unmapped = rows.find(({ kind }) => !Object.hasOwn(tables, kind));
  if (unmapped)
    throw new ReplicaError(
      "retention_failed",
      `The bridge cannot archive the kind "${unmapped.kind}". Add the kind to the bridge's option "tables".`,
    );
  const uuids = rows.map(({ uuid }) => uuid);
  expectNone(
    await sql("select uuid, kind, error from bridge_rejected where rejected_by = 'postgres' and uuid = any($1)", uuids),
  );
  const stored = await readStoredRows(sql, uuids);
  const changes = rows.map((row) => ({
    uuid: row.uuid,
    kind: row.kind,
    stored: stored.get(row.uuid),
    row,
    isArchived: true,
  }));
  expectNone(await storeChanges(sql, tables, changes));
};

const expectNone = ([first]: readonly Rejection[]): void => {
  if (first)
    throw new ReplicaError(
      "retention_failed",
      `PostgreSQL has rejected the ${first.kind} ${first.uuid} (${first.error}). Correct the entry or its table, so that it can be archived.`,
      { entry: first.uuid },
    );
};
