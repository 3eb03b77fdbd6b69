import { rowsEndingWith, type ServerTable, type ServerUuid, seenIn } from "@concordat/crdt";
import { readEntry, readEntryKind, readLostUuid } from "@concordat/protocol";
import type { KeyRange, Operation, Snapshot, Store } from "@concordat/storage";
import { areaFeedOperation, readAreaFeed } from "../../database/area-feed-state.js";
import { DAMAGE, UNREPAIRED } from "../../database/damage.js";
import { historyTotalsOperation, NO_HISTORY } from "../../database/history-rows.js";
import { INHERITED } from "../../database/inherited-writers.js";
import { ALL_ENTRIES, feedBetween, feedKey, SPACES, uuidAtEnd, wholeHistoryOf } from "../../database/key-space.js";
import { FORMER_ROWS, type Meta, NO_TOTALS, ROWS_DESCRIPTION, readMeta } from "../../database/meta.js";
import { NOT_IN_FEED, storedEntryOf } from "../../database/rows.js";
import {
  feedPagesBetween,
  freshPagesIn,
  pagesOf,
  readHead,
  readTimes,
  removalsOfRows,
  withSnapshot,
} from "../../database/snapshot-reads.js";
import { readStoredRuv, type StoredRuv } from "../../database/stored-ruv.js";
import { historySinceOperation } from "../../lineage/own-history.js";
import { nodeKeyOf } from "../../runtime/node-key.js";
import { purgeOperations } from "../../view/derived-rows.js";
import { NO_FEED } from "./mark-salvaged.js";
import { readGaps, touches } from "./salvage-gaps.js";

/**
 * Returns a salvaged database to service if it still has every entry. Otherwise, it changes nothing and returns false.
 * The database stays marked as salvaged until the last commit, so an interrupted repair starts over.
 *
 * Derived rows outside the gaps are not trusted either. Before the damage was found, a damaged key may have misdirected
 * the removal of an intact row.
 *
 * @param changeMicrosMax The latest timestamp that does not count as being in the future.
 */
export const repairInPlace = async (store: Store, changeMicrosMax: number): Promise<boolean> => {
  const found = await readGaps(store);
  if (found === undefined || (await DAMAGE.read(store))) return false;
  const { gaps, removals } = found;
  const plan = await withSnapshot(store, async (snapshot) => {
    const meta = await readMeta(snapshot);
    if (meta === undefined || !(await hasAllEntries(snapshot, meta, gaps))) return undefined;
    const stored = await readStoredRuv(snapshot);
    const ofCommits = await planLostCommits(snapshot, { ...meta, ...stored }, gaps, changeMicrosMax);
    return ofCommits && { table: stored.table, operations: [...ofCommits, ...(await planBuilds(snapshot, meta))] };
  });
  if (plan === undefined) return false;
  await removeOutdatedRows(store, gaps);
  await addFeedAndPurgeRows(store, plan.table, gaps);
  await store.commit({ operations: [...plan.operations, ...removals, UNREPAIRED.write(undefined)] });
  return true;
};

/** Compares the entries with the stored totals. The combined row of a UUID with several creations counts as an entry. */
const hasAllEntries = async (snapshot: Snapshot, { totals }: Meta, gaps: readonly KeyRange[]): Promise<boolean> => {
  const counted = { ...NO_TOTALS };
  const mayLackCombined = touches(gaps, SPACES.together);
  for await (const rows of pagesOf(snapshot, ALL_ENTRIES))
    for (const { value } of rows) {
      const { record } = storedEntryOf(value);
      if (mayLackCombined && readLostUuid(record) !== undefined) return false;
      counted[readEntryKind(record) === "live" ? "liveEntries" : "tombstones"] += 1;
      counted.recordBytes += record.length;
    }
  return (["liveEntries", "tombstones", "recordBytes"] as const).every((name) => counted[name] === totals[name]);
};

/**
 * Returns the operations that keep lost records of local commits from looking like a fork. Returns `undefined` if the
 * records are still needed, to recognize withdrawn changes or to correct timestamps in the future.
 */
const planLostCommits = async (
  snapshot: Snapshot,
  { ruv, serverUuid, table }: Meta & StoredRuv,
  gaps: readonly KeyRange[],
  changeMicrosMax: number,
): Promise<Operation[] | undefined> => {
  const isAffected = (server: ServerUuid): boolean =>
    ruv.has(server) && touches(gaps, wholeHistoryOf(table.find(server)));
  const own = Array.from(rowsEndingWith(ruv, nodeKeyOf(serverUuid)), ([server]) => server);
  const writers = [...own, ...((await INHERITED.read(snapshot))?.writers ?? [])].filter(isAffected);
  const withdrawn = [...(await readTimes(snapshot, SPACES.withdrawn)).keys()];
  const seen = seenIn(ruv);
  if (withdrawn.some(isAffected) || writers.some((writer) => seen(writer) > changeMicrosMax)) return undefined;
  return writers.map((writer) => historySinceOperation(table.find(writer), seen(writer) + 1));
};

/** Returns the operations that mark all indexes as outdated. The replica builds them when it starts. */
const planBuilds = async (snapshot: Snapshot, { totals }: Meta): Promise<Operation[]> => {
  const [head, areaFeed] = [await readHead(snapshot), await readAreaFeed(snapshot)];
  return [
    ROWS_DESCRIPTION.write(undefined),
    FORMER_ROWS.write(undefined),
    historyTotalsOperation(NO_HISTORY, head, totals),
    ...(areaFeed ? [areaFeedOperation({ attribute: areaFeed.attribute, phase: "outdated" }, head, totals)] : []),
  ];
};

/** Removes the rows that may be outdated. Any entries in the gaps came from the log, and are current. */
const removeOutdatedRows = async (store: Store, gaps: readonly KeyRange[]): Promise<void> => {
  for (const range of [...gaps, SPACES.purge])
    for await (const rows of freshPagesIn(store, range))
      await store.commit({ operations: removalsOfRows(rows.filter(({ key }) => key[0] !== SPACES.entry.byte)) });
  await withSnapshot(store, async (snapshot) => {
    for await (const rows of feedPagesBetween(snapshot, 0, NO_FEED - 1)) {
      const outdated = rows.filter(({ entry, sequence }) => !entry || storedEntryOf(entry).sequence !== sequence);
      const operations = outdated.map(({ sequence }) => ({ key: feedKey(sequence), value: undefined }));
      if (operations.length > 0) await store.commit({ operations });
    }
  });
};

const addFeedAndPurgeRows = async (store: Store, table: ServerTable, gaps: readonly KeyRange[]): Promise<void> => {
  for await (const rows of freshPagesIn(store, ALL_ENTRIES)) {
    const operations: Operation[] = [];
    for (const { key, value } of rows) {
      const { record, sequence } = storedEntryOf(value);
      if (sequence !== NOT_IN_FEED && touches(gaps, feedBetween(sequence - 1, sequence)))
        operations.push({ key: feedKey(sequence), value: key.subarray(1) });
      operations.push(...purgeOperations(uuidAtEnd(key), undefined, readEntry(record, table.servers)));
    }
    if (operations.length > 0) await store.commit({ operations });
  }
};
