import { rowsEndingWith, type ServerTable, type ServerUuid, sameBytes, seenIn } from "@concordat/crdt";
import { readEntry } from "@concordat/protocol";
import type { KeyRange, Operation, Snapshot, Store } from "@concordat/storage";
import type { Random } from "../../api/ports.js";
import { ACKNOWLEDGEMENTS } from "../../database/acknowledgements.js";
import { areaFeedOperation, readAreaFeed } from "../../database/area-feed-state.js";
import { DAMAGE, holesOperation, UNREPAIRED } from "../../database/damage.js";
import { doubtfulKey } from "../../database/doubtful-rows.js";
import { historyTotalsOperation, NO_HISTORY } from "../../database/history-rows.js";
import type { Holes } from "../../database/holes.js";
import { INHERITED } from "../../database/inherited-writers.js";
import {
  ALL_ENTRIES,
  commitKey,
  feedBetween,
  feedKey,
  numberOfKey,
  SPACES,
  uuidAtEnd,
  wholeHistoryOf,
} from "../../database/key-space.js";
import {
  FORMER_ROWS,
  type Meta,
  PURGED_SEQUENCE,
  progressOperations,
  ROWS_DESCRIPTION,
  readMeta,
} from "../../database/meta.js";
import { COMMIT_NAME_BYTES, NOT_IN_FEED, storedEntryOf } from "../../database/rows.js";
import { SITE, withoutDeferredClaims } from "../../database/site-state.js";
import {
  feedPagesBetween,
  firstRowOf,
  freshPagesIn,
  readHead,
  readTimes,
  removalsOfRows,
  withSnapshot,
} from "../../database/snapshot-reads.js";
import { readStoredRuv, type StoredRuv } from "../../database/stored-ruv.js";
import { historySinceOperation } from "../../lineage/own-history.js";
import { hexadecimal } from "../../runtime/hexadecimal.js";
import { nodeKeyOf } from "../../runtime/node-key.js";
import { purgeOperations } from "../../view/derived-rows.js";
import { NO_FEED } from "./mark-salvaged.js";
import { planHoles } from "./plan-holes.js";
import { readGaps, touches } from "./salvage-gaps.js";
import { type EntrySurvey, type SalvagedSnapshot, surveyEntries } from "./survey-entries.js";

export interface RepairContext {
  readonly random: Random;
  /** The latest timestamp that does not count as being in the future. */
  readonly changeMicrosMax: number;
  readonly feedIntactAfter: number;
  readonly isRepeated: boolean;
}

/**
 * Returns a salvaged database to service, with holes in place of any lost entries. If that is not safe, it changes
 * nothing and returns false.
 *
 * The database stays marked as salvaged until the last commit, so an interrupted repair starts over.
 *
 * Derived rows outside the gaps are not trusted either. Before the damage was found, a damaged key may have misdirected
 * the removal of an intact row.
 */
export const repairInPlace = async (store: Store, context: RepairContext): Promise<boolean> => {
  const [found, damage] = [await readGaps(store), await DAMAGE.read(store)];
  if (found === undefined || (damage && !damage.holes)) return false;
  const { gaps, removals } = found;
  const plan = await withSnapshot(store, async (snapshot) => {
    const meta = await readMeta(snapshot);
    if (meta === undefined) return undefined;
    const stored = { ...meta, ...(await readStoredRuv(snapshot)) };
    const salvaged = { ...found, ...context, snapshot };
    const survey = await surveyEntries(salvaged);
    if (survey.hasCombined && touches(gaps, SPACES.together, SPACES.derived)) return undefined;
    const ofEntries = await planLostEntries(salvaged, stored, survey, damage?.holes);
    const ofHead = await planHead(salvaged, survey);
    const ofCommits = await planLostCommits(snapshot, stored, gaps, context.changeMicrosMax);
    return ofEntries && ofHead && ofCommits && { table: stored.table, first: [...ofEntries, ...ofHead], ofCommits };
  });
  if (plan === undefined) return false;
  // The next steps remove the rows that describe the lost entries, so the holes must be durable first.
  if (plan.first.length > 0) await store.commit({ operations: plan.first });
  await removeOutdatedRows(store, gaps);
  await addFeedAndPurgeRows(store, plan.table, gaps);
  const builds = await withSnapshot(store, planBuilds);
  await store.commit({ operations: [...plan.ofCommits, ...builds, ...removals, UNREPAIRED.write(undefined)] });
  return true;
};

/**
 * Compares the current entries with the stored totals, and returns the operations that turn the difference into holes.
 */
const planLostEntries = async (
  salvaged: SalvagedSnapshot & RepairContext,
  meta: Meta & StoredRuv,
  survey: EntrySurvey,
  earlier: Holes | undefined,
): Promise<Operation[] | undefined> => {
  const { doubtful, totals } = survey;
  const isWhole = (["liveEntries", "tombstones", "recordBytes"] as const).every(
    (name) => totals[name] === meta.totals[name],
  );
  // If nothing is missing, the doubtful rows belong to entries that have been purged.
  if (isWhole) return removalsOfRows(doubtful);
  const holes = await planHoles(salvaged, meta, survey, earlier);
  if (holes === undefined) return undefined;
  return [
    ...removalsOfRows(doubtful),
    ...doubtful
      .filter(({ value }) => value.length > 0)
      .map(({ key, value }) => ({ key: doubtfulKey(uuidAtEnd(key)), value })),
    ...progressOperations(meta.clockMicros, totals),
    SITE.write(withoutDeferredClaims(await SITE.read(salvaged.snapshot))),
    holesOperation({ ...holes, id: hexadecimal(salvaged.random.bytes(4)), isRepeated: salvaged.isRepeated }),
  ];
};

/**
 * Returns the operations that replace the row of the newest commit, if that row is lost. It marks the end of the feed.
 * Returns `undefined` if the end of the feed is lost too.
 */
const planHead = async (
  { feedIntactAfter, gaps, random, snapshot }: SalvagedSnapshot & RepairContext,
  { newestSequence }: EntrySurvey,
): Promise<Operation[] | undefined> => {
  // A gap that may have contained the newest commit also reaches into the next key space.
  if (!touches(gaps, SPACES.derived)) return [];
  if (feedIntactAfter === NO_FEED) return undefined;
  const lastListed = await firstRowOf(snapshot, { ...SPACES.feed, reverse: true });
  const sequence = Math.max(
    newestSequence,
    lastListed ? numberOfKey(lastListed.key) : 0,
    (await PURGED_SEQUENCE.read(snapshot)) ?? 0,
    (await ACKNOWLEDGEMENTS.read(snapshot))?.sent.sequence ?? 0,
  );
  const head = await readHead(snapshot);
  if (sequence <= head.sequence && head.commit.length === COMMIT_NAME_BYTES) return [];
  return [{ key: commitKey(Math.max(sequence, head.sequence)), value: random.bytes(COMMIT_NAME_BYTES) }];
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
const planBuilds = async (snapshot: Snapshot): Promise<Operation[]> => {
  const { totals } = (await readMeta(snapshot)) as Meta;
  const [head, areaFeed] = [await readHead(snapshot), await readAreaFeed(snapshot)];
  return [
    ROWS_DESCRIPTION.write(undefined),
    FORMER_ROWS.write(undefined),
    historyTotalsOperation(NO_HISTORY, head, totals),
    ...(areaFeed ? [areaFeedOperation({ attribute: areaFeed.attribute, phase: "outdated" }, head, totals)] : []),
  ];
};

/** Removes the rows that may be outdated. The remaining entries and the newest commit are current. */
const removeOutdatedRows = async (store: Store, gaps: readonly KeyRange[]): Promise<void> => {
  const headKey = commitKey((await withSnapshot(store, readHead)).sequence);
  const isOutdated = (key: Uint8Array): boolean => key[0] !== SPACES.entry.byte && !sameBytes(key, headKey);
  // Without the quiet rows, a reader of the feed may see an entry once more, but misses no change.
  for (const range of [...gaps, SPACES.purge, SPACES.quiet])
    for await (const rows of freshPagesIn(store, range))
      await store.commit({ operations: removalsOfRows(rows.filter(({ key }) => isOutdated(key))) });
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
