import type { Uuid } from "@concordat/crdt";
import type { Entry } from "@concordat/replica";
import { undatedRow } from "@concordat/replica/internal";
import { findKind, readKindPage, type UuidPage } from "./kind-entries.js";
import { readDueRetries, recordOutcomes } from "./rejections.js";
import { type RowChange, readStoredRows, storeChanges } from "./stored-rows.js";
import { republish } from "./to-concordat.js";
import { BATCH_SIZE, type Turn } from "./turn.js";

/** Stores a batch of the change feed, and retries some rejected entries. Returns whether more work may be left. */
export const copyToPostgres = async (turn: Turn): Promise<boolean> => {
  const isFull = await followFeed(turn);
  const isComparing = await compareNextPage(turn);
  const hasRecovered = await copyEntries(turn, await readDueRetries(turn.sql, "postgres"));
  return isFull || isComparing || hasRecovered;
};

/** Returns whether the batch was full. If the feed cannot tell what has changed, a full comparison starts instead. */
const followFeed = async (turn: Turn): Promise<boolean> => {
  const { db, progress, published, sql } = turn;
  const feed = db.changes({ after: progress.position ?? undefined, follow: false });
  const entries = new Map<Uuid, Entry | undefined>();
  let isReset = progress.position === null;
  for await (const change of feed) {
    if (change.kind === "reset") isReset = true;
    else entries.set(change.uuid, change.kind === "put" ? change.entry : undefined);
    if (isReset || entries.size === BATCH_SIZE) break;
  }
  progress.position = feed.position;
  if (isReset) {
    progress.comparison = {};
    await sql("insert into outbox (uuid) values (null)");
    return false;
  }
  const deleted = [...entries.keys()].filter((uuid) => entries.get(uuid) === undefined);
  await copyEntries(turn, [...entries.keys()], new Set(deleted));
  const owned = [...entries].flatMap(([uuid, entry]) => (entry && findKind(db, entry, published) ? uuid : []));
  // A deletion has no kind, so PostgreSQL may own any deleted entry.
  await republish(turn, [...owned, ...deleted]);
  return entries.size === BATCH_SIZE;
};

/** Continues a full comparison, with the tables in the order of their foreign keys. Returns whether one was running. */
const compareNextPage = async (turn: Turn): Promise<boolean> => {
  const { db, progress, tables } = turn;
  if (progress.comparison === null) return false;
  const { kind, after } = progress.comparison;
  const { uuids, next } = await (kind === undefined ? readMissingPage(turn, after) : readKindPage(db, kind, after));
  await copyEntries(turn, uuids);
  const kinds = [undefined, ...Object.keys(tables)];
  const nextKind = kinds[Math.max(0, kinds.indexOf(kind)) + 1];
  if (next !== undefined) progress.comparison = { ...progress.comparison, after: next };
  else progress.comparison = nextKind === undefined ? null : { kind: nextKind };
  return true;
};

/** Reads one batch of the stored rows, and returns those whose entries the node does not have. */
const readMissingPage = async ({ db, sql }: Turn, after: string | undefined): Promise<UuidPage> => {
  const rows = await sql<{ uuid: Uuid }>(
    "select uuid from bridge_rows where not archived and ($1::uuid is null or uuid > $1) order by uuid limit $2",
    after,
    BATCH_SIZE,
  );
  const uuids = rows.map(({ uuid }) => uuid);
  const entries = await db.getMany(uuids);
  return { uuids: uuids.filter((_, index) => !entries[index]), next: uuids[BATCH_SIZE - 1] };
};

/**
 * Makes rows equal to their current entries, or sets the entries aside. Returns whether any entry was accepted. A row
 * stays if the node has only lost its entry, as after a restore.
 *
 * @param deleted the entries whose deletion the feed has reported.
 */
const copyEntries = async (turn: Turn, uuids: readonly Uuid[], deleted?: ReadonlySet<Uuid>): Promise<boolean> => {
  if (uuids.length === 0) return false;
  const { db, sql, tables } = turn;
  const storedRows = await readStoredRows(sql, uuids);
  // The vector is read first, so that an entry that arrives in between does not look deleted.
  const versions = db.ruv();
  const entries = await db.getMany(uuids);
  const changes: RowChange[] = [];
  for (const [index, uuid] of uuids.entries()) {
    const [entry, stored] = [entries[index], storedRows.get(uuid)];
    const kind = entry && findKind(db, entry, Object.keys(tables));
    if (entry && kind) {
      changes.push({
        uuid,
        kind: kind.name,
        stored,
        row: undatedRow(entry, kind),
        isArchived: stored?.archived ?? false,
      });
    } else if (stored && !stored.archived && Object.hasOwn(tables, stored.kind)) {
      const hasSeenCreation = stored.created.ts <= (versions.get(stored.created.server)?.seen ?? 0);
      if (hasSeenCreation || deleted?.has(uuid) || (await db.lookup(uuid)).kind === "tombstone")
        changes.push({ uuid, kind: stored.kind, stored, row: undefined, isArchived: false });
    }
  }
  return recordOutcomes(sql, "postgres", uuids, await storeChanges(sql, tables, changes));
};
