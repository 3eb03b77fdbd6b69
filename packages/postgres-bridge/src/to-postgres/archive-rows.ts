import { type ArchiveRow, ReplicaError } from "@concordat/replica";
import { ARCHIVE_SOURCE, type FoundEntry, withEntrySnapshot } from "@concordat/replica/internal";
import { isKnown } from "../rows/row-version.js";
import { hasRow, writeStoredRows } from "../rows/stored-rows.js";
import { readTables } from "../rows/table-statements.js";
import { inTransaction, type Sql, uuidArray } from "../sql/sql-transaction.js";
import { recordArchiving } from "../turn/archive-check.js";
import type { PostgresBridgeOptions } from "../turn/bridge-options.js";
import { type Rejection, recordOutcomes } from "../turn/rejections.js";
import { readProgress } from "../turn/turn.js";
import { offersDecision } from "./doubts.js";
import type { ExpiryRules } from "./expiry-rules.js";
import { type Member, ownDecisionOf, readMembers } from "./families.js";
import { isCleanedUp, type PlanContext, planRow, type RowPlan, toHeldRecord } from "./plan-row.js";
import { findAbsent, storePlans } from "./store-plans.js";

/** The record of an archived row needs no date. */
const NO_RULES: ExpiryRules = { own: new Map(), foreign: new Map(), listCascading: () => [], isDated: () => false };

/**
 * Stores entries, and marks them as archived, so that their deletion by retention leaves their rows in place.
 *
 * @throws ReplicaError `retention_failed` unless all entries are stored. No entry has been stored then.
 */
export const archiveRows = async (options: PostgresBridgeOptions, given: readonly ArchiveRow[]): Promise<void> =>
  expectNone(await inTransaction(options, (sql) => tryArchiving(sql, options, given)));

const tryArchiving = async (
  sql: Sql,
  options: PostgresBridgeOptions,
  given: readonly ArchiveRow[],
): Promise<Rejection[]> => {
  // The first row has the rule's own kind.
  if (given[0] && options.published.includes(given[0].kind))
    throw new ReplicaError(
      "retention_failed",
      `The bridge cannot archive the published kind "${given[0].kind}". Remove its rule, and filter the view instead.`,
    );
  // PostgreSQL already has the published children of an entry, such as an order's status.
  const rows = given.filter(({ kind }) => !options.published.includes(kind));
  const unmapped = rows.find(({ kind }) => !Object.hasOwn(options.tables, kind));
  if (unmapped)
    throw new ReplicaError(
      "retention_failed",
      `The bridge cannot archive the kind "${unmapped.kind}". Add the kind to the bridge's option "tables".`,
    );
  // The plan decides about a deleted row, unless the next turn has to insert the row again with its family.
  expectNone(
    await sql.select(
      `select uuid, rejected.kind, error from bridge_rejected as rejected left join bridge_rows using (uuid)
       where rejected_by = 'postgres' and uuid = any($1)
         and (error not like 'Deleted:%' or created ->> 'decision' = 'follow') limit 1`,
      uuidArray(rows.map(({ uuid }) => uuid)),
    ),
  );
  const destination = { sql, tables: options.tables, progress: await readProgress(sql) };
  const members = await readMembers(sql, options.tables, undefined, await readEntries(rows));
  const tables = await readTables(sql, options.tables);
  const absent = await findAbsent(destination, tables, members);
  const { nowMs } = destination.progress;
  const allowingDeletedRows = new Set(
    Object.keys(options.tables).filter((kind) => options.tables[kind]?.allowDeletedRows),
  );
  const context = { rules: NO_RULES, tables, absent, allowingDeletedRows, purpose: "archive", nowMs } as const;
  const plans = members.map((member) => planArchivedRow(context, member));
  await sql.run("savepoint archiving");
  const rejections = await storePlans(destination, tables, plans);
  if (rejections.length === 0) {
    await recordArchiving(sql, destination.progress);
    return rejections;
  }
  await sql.run("rollback to archiving");
  // The operator can decide only about an entry that is set aside, and no turn would look at an unchanged entry.
  const undecided = rejections.filter(({ error }) => offersDecision(error));
  await recordOutcomes(destination, "postgres", [], undecided);
  // A decision counts only if the record has the state in which the entry was set aside.
  const uuids = new Set(undecided.map(({ uuid }) => uuid));
  const changed = plans.flatMap((plan) => (uuids.has(plan.member.entry.uuid) && toHeldRecord(plan)) || []);
  await writeStoredRows(sql, { added: [], changed, forgotten: [] });
  return rejections;
};

/** Reads the rows' entries again for their writes. Retention does not delete an entry that has changed meanwhile. */
const readEntries = async (rows: readonly ArchiveRow[]): Promise<FoundEntry[]> => {
  const source = rows[0] && ARCHIVE_SOURCE.get(rows[0]);
  const found = source && (await withEntrySnapshot(source, (snapshot) => snapshot.read(rows.map(({ uuid }) => uuid))));
  return rows.flatMap((row, at): FoundEntry | [] => {
    const entry = found?.[at] ?? { uuid: row.uuid, state: "live", changedMicros: row.changedAt.ts };
    return entry.state === "live" && entry.changedMicros === row.changedAt.ts ? { ...entry, row } : [];
  });
};

const planArchivedRow = (context: PlanContext, member: Member): RowPlan => {
  const plan = isKnown(member.entry) ? planRow(context, member) : planByTime(context, member);
  return plan.record && hasRow(plan.record) ? { ...plan, record: { ...plan.record, archived: true } } : plan;
};

/** An application's own archive may pass on copies of the rows, which have only a timestamp. */
const planByTime = (context: PlanContext, member: Member): RowPlan => {
  const { entry, stored } = member;
  const { changedAt, createdAt: original, kind, restoredAt: createdAt = original, uuid } = entry.row as ArchiveRow;
  const isOlder = stored && (hasRow(stored) ? changedAt : createdAt).ts < stored.version.changedMicros;
  if (isOlder || ownDecisionOf(member) === "kept" || isCleanedUp(context, member))
    return { member, action: "leave", record: stored };
  const version = { created: createdAt, changedMicros: changedAt.ts, stamps: undefined };
  const record = { uuid, kind, archived: true, version, facts: {} };
  return { member, action: "write", record, doubt: context.absent.get(uuid) };
};

const expectNone = ([first]: readonly Rejection[]): void => {
  if (first)
    throw new ReplicaError(
      "retention_failed",
      `The bridge cannot store the ${first.kind} ${first.uuid} (${first.error}). Correct the entry or its table, so that it can be archived.`,
      { entry: first.uuid },
    );
};
