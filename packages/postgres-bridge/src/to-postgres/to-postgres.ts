import type { Uuid } from "@concordat/crdt";
import { internalsOf, withEntrySnapshot } from "@concordat/replica/internal";
import { readStoredRows } from "../rows/stored-rows.js";
import { readTables } from "../rows/table-statements.js";
import { republish } from "../to-concordat/to-concordat.js";
import { readKindPage, type UuidPage } from "../turn/kind-entries.js";
import { readDueRetries, recordOutcomes } from "../turn/rejections.js";
import { BATCH_SIZE, type Turn } from "../turn/turn.js";
import { readExpiryRules } from "./expiry-rules.js";
import { type Member, readFamilies } from "./families.js";
import { type PlanContext, planRow } from "./plan-row.js";
import { findAbsent, storePlans } from "./store-plans.js";

type Purpose = PlanContext["purpose"];

/** Stores a batch of the change feed, and retries some rejected entries. Returns whether more work may be left. */
export const copyToPostgres = async (turn: Turn): Promise<boolean> => {
  upgradeRecords(turn);
  const isFull = await followFeed(turn);
  const isComparing = await compareNextPage(turn);
  const hasRecovered = await copyEntries(turn, await readDueRetries(turn.sql, "postgres"));
  return isFull || isComparing || hasRecovered;
};

const upgradeRecords = ({ progress }: Turn): void => {
  const { nowMs, viewChecks } = progress;
  if (viewChecks?.maintainedAtMs !== undefined) return;
  // An earlier release has run last, and a comparison adds the stamps and the parents to its records.
  progress.comparison = progress.comparison ? {} : { isUpgrade: true };
  progress.viewChecks = { ...viewChecks, maintainedAtMs: nowMs };
};

/** Returns whether the batch was full. If the feed cannot tell what has changed, a full comparison starts instead. */
const followFeed = async (turn: Turn): Promise<boolean> => {
  const { db, progress, published, sql } = turn;
  const batch = await withEntrySnapshot(internalsOf(db).queries, async (snapshot) => {
    const changes = progress.position === null ? undefined : await snapshot.readChanges(progress.position, BATCH_SIZE);
    const hasBacklog = progress.comparison !== null || changes?.position !== snapshot.endPosition;
    return changes && { ...changes, members: await readFamilies(turn, snapshot, changes.entries, hasBacklog) };
  });
  progress.position = (batch ?? db.changes()).position;
  if (batch === undefined) {
    progress.comparison = {};
    await sql.run(`insert into ${progress.home}.outbox (uuid) values (null)`);
    return false;
  }
  const listUuids = (entries: typeof batch.entries): Uuid[] => entries.map(({ uuid }) => uuid);
  await (batch.members ? copyMembers(turn, batch.members) : copyEntries(turn, listUuids(batch.entries)));
  // An erased tombstone has no kind, so PostgreSQL may own it.
  const owned = batch.entries.filter(({ row, state }) => (row ? published.includes(row.kind) : state !== "live"));
  await republish(turn, listUuids(owned));
  return batch.isFull;
};

/** Continues a full comparison, with the tables in the order of their foreign keys. Returns whether one was running. */
const compareNextPage = async (turn: Turn): Promise<boolean> => {
  const { db, progress, tables } = turn;
  if (progress.comparison === null) return false;
  const { kind, after, tombstonesAfter, ...purpose } = progress.comparison;
  if (tombstonesAfter !== undefined) {
    const next = await copyUnrecordedTombstones(turn, tombstonesAfter);
    progress.comparison = next === undefined ? null : { tombstonesAfter: next };
    return true;
  }
  const { uuids, next } = await (kind === undefined ? readMissingPage(turn, after) : readKindPage(db, kind, after));
  await copyEntries(turn, uuids, purpose.isUpgrade ? "upgrade" : "comparison");
  const kinds = [undefined, ...Object.keys(tables)];
  const nextKind = kinds[Math.max(0, kinds.indexOf(kind)) + 1];
  if (next !== undefined) progress.comparison = { ...progress.comparison, after: next };
  else progress.comparison = nextKind === undefined ? { tombstonesAfter: 0 } : { ...purpose, kind: nextKind };
  return true;
};

/**
 * Copies one batch of the deletions that have no record, and returns where the next batch starts. A restore of
 * PostgreSQL may have lost the archived rows of those entries.
 */
const copyUnrecordedTombstones = async (turn: Turn, after: number): Promise<number | undefined> => {
  const { db, progress, sql, tables } = turn;
  const { entries, next } = await withEntrySnapshot(internalsOf(db).queries, (snapshot) =>
    snapshot.readTombstones(after, BATCH_SIZE),
  );
  const sinceMicros = 1_000 * (progress.viewChecks?.maintainedAtMs ?? 0);
  const uuids = entries
    .filter(({ changedMicros, row }) => row && Object.hasOwn(tables, row.kind) && changedMicros > sinceMicros)
    .map(({ uuid }) => uuid);
  const { byUuid } = await readStoredRows(sql, uuids);
  const unrecorded = uuids.filter((uuid) => !byUuid.has(uuid));
  await copyEntries(turn, unrecorded);
  return next;
};

/** Reads one batch of the stored rows, and returns those whose entries the node does not have. */
const readMissingPage = async ({ db, sql }: Turn, after: string | undefined): Promise<UuidPage> => {
  const rows = await sql.select<{ uuid: Uuid }>(
    `select uuid from bridge_rows where not archived and not created ? 'deletedMs' and ($1::uuid is null or uuid > $1)
     order by uuid limit $2`,
    after,
    BATCH_SIZE,
  );
  const uuids = rows.map(({ uuid }) => uuid);
  const entries = await db.getMany(uuids);
  return { uuids: uuids.filter((_, index) => !entries[index]), next: uuids[BATCH_SIZE - 1] };
};

/** Copies entries with their families. Returns whether an entry is no longer set aside. */
const copyEntries = async (turn: Turn, uuids: readonly Uuid[], purpose?: Purpose): Promise<boolean> => {
  const { db, progress } = turn;
  const left = new Set(uuids);
  let [count, hasRecovered] = [uuids.length, false];
  while (left.size > 0) {
    const members = await withEntrySnapshot(internalsOf(db).queries, async (snapshot) => {
      const hasBacklog = progress.comparison !== null || progress.position !== snapshot.endPosition;
      const entries = await snapshot.read([...left].slice(0, count));
      return readFamilies(turn, snapshot, entries, hasBacklog || count < uuids.length);
    });
    if (members === undefined) count = Math.ceil(count / 8);
    else if (await copyMembers(turn, members, purpose)) hasRecovered = true;
    for (const { entry, isSelected } of members ?? []) if (isSelected) left.delete(entry.uuid);
  }
  return hasRecovered;
};

/** Makes rows equal to their entries, or sets the entries aside. Returns whether an entry is no longer set aside. */
const copyMembers = async (turn: Turn, members: readonly Member[], purpose?: Purpose): Promise<boolean> => {
  const { db, progress, sql } = turn;
  const selected = members.filter(({ isSelected, kind }) => isSelected && kind !== undefined);
  const tables = selected.length > 0 ? await readTables(sql, turn.tables) : [];
  const absent = await findAbsent(turn, tables, selected);
  const context = { rules: readExpiryRules(db), tables, absent, purpose, nowMs: progress.nowMs };
  const plans = selected.map((member) => planRow(context, member));
  const retried = members.filter(({ isSetAside }) => isSetAside).map(({ entry }) => entry.uuid);
  return recordOutcomes(turn, "postgres", retried, await storePlans(turn, tables, plans));
};
