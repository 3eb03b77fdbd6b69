import { type Uuid, uuidFromBytes } from "@concordat/crdt";
import { compareKeys, type KeyRange, type Snapshot } from "@concordat/storage";
import { type FixedKinds, fixedKindsOf } from "../areas/fixed-kinds.js";
import { findSeparations, separatingAttributeOf } from "../areas/separated-children.js";
import { readTargets, referencesOf, targetsOf } from "../constraint/ruled-values.js";
import { placementOf } from "../database/area.js";
import type { ConstraintIndex } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { canResumeFrom, type FeedPosition } from "../database/feed-position.js";
import {
  behind,
  feedBetween,
  referenceKey,
  referencesTo,
  SPACES,
  uuidAtEnd,
  uuidsOfReferenceKey,
} from "../database/key-space.js";
import { feedPagesBetween, pageOf, pagesOf, readHead } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { hexadecimal } from "../runtime/hexadecimal.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/**
 * The maximum number of dangling references to cache. If there are more, no cache is needed, because a scan quickly
 * finds enough of them to fill a page of conflicts.
 */
const REMEMBERED_MAX = 10_000;
/** This many rows of the feed are always followed, however few references the database has. */
const FOLLOWED_ROWS_MIN = 10_000;

/** The keys of the references that were doubtful at `position` in the feed. */
interface DanglingReferences {
  readonly position: FeedPosition;
  readonly fixed: FixedKinds;
  readonly keys: readonly Uint8Array[];
  /** An estimate of how many references a full scan would check. Checking one costs about as much as a feed row. */
  readonly scanRows: number;
}

/** The cached dangling references of each database and schema. The first full scan fills the cache. */
const KNOWN = new WeakMap<ConstraintIndex, DanglingReferences>();
/** The full scans that are running. Other listings wait for the result, instead of reading the same rows again. */
const SCANS = new WeakMap<ConstraintIndex, Promise<void>>();

/**
 * Yields the keys of possibly dangling references in order, starting after the key `after`. The first call checks all
 * targets. Later calls check only the cached ones and the entries that have changed. The reference from a child that
 * cannot follow its parent to another area is included.
 *
 * @param index the database's constraints from just before the snapshot was taken, so that the snapshot contains their
 * index rows.
 */
export async function* doubtfulReferences(
  database: Database,
  snapshot: Snapshot,
  index: ConstraintIndex,
  after: Uint8Array | undefined,
): AsyncGenerator<readonly Uint8Array[]> {
  const isRemembered = index.rows === "whole";
  const head = await readHead(snapshot);
  const position = { server: database.serverUuid, sequence: head.sequence, newest: head };
  const fixed = fixedKindsOf(database);
  const updateCached = async () => {
    const before = isRemembered ? KNOWN.get(index) : undefined;
    return before?.fixed === fixed ? followFeed(database, snapshot, before, head.sequence) : undefined;
  };
  let known = await updateCached();
  if (known === undefined && SCANS.has(index)) {
    await SCANS.get(index);
    known = await updateCached();
  }
  if (known) {
    KNOWN.set(index, { ...known, position, fixed });
    yield after ? known.keys.filter((key) => compareKeys(key, after) > 0) : known.keys;
    return;
  }
  const fillsCache = isRemembered && !after;
  const { promise: scan, resolve: endScan } = Promise.withResolvers<void>();
  if (fillsCache) SCANS.set(index, scan);
  const found: Uint8Array[] = [];
  let scanRows = 0;
  try {
    const range = behind(SPACES.reference, after);
    for await (const keys of scanReferences(database, snapshot, range, (rows) => (scanRows += rows))) {
      // Copy the keys, because each may be a view that keeps its whole page alive.
      if (found.length <= REMEMBERED_MAX) found.push(...keys.map((key) => Uint8Array.from(key)));
      yield keys;
    }
    if (fillsCache && found.length <= REMEMBERED_MAX) KNOWN.set(index, { position, fixed, keys: found, scanRows });
  } finally {
    if (SCANS.get(index) === scan) SCANS.delete(index);
    endScan();
  }
}

/** The page size while each target has more references than fit on a page. */
const SKIPPING_ROWS = 4;

/** Yields the keys of the doubtful references. It skips a live target's other references, except for a parent's. */
async function* scanReferences(
  database: Database,
  snapshot: Snapshot,
  range: KeyRange,
  observeRows?: (rows: number) => void,
): AsyncGenerator<readonly Uint8Array[]> {
  let rest = range;
  for (let rowsMax: number = REPLICA_LIMITS.pageRowsMax; ;) {
    const { rows, more } = await pageOf(snapshot, rest, rowsMax);
    const keys = rows.map(({ key }) => key);
    const [first, last] = [keys[0], keys.at(-1)];
    if (first === undefined || last === undefined) return;
    const { doubtful, parents } = await checkReferences(database, snapshot, keys);
    observeRows?.(keys.length);
    yield doubtful;
    if (!more) return;
    const { target } = uuidsOfReferenceKey(last);
    const isSkipped = doubtful.at(-1) !== last && !parents.has(target);
    rest = isSkipped ? { ...rest, from: referencesTo(target).to as Uint8Array } : behind(rest, last);
    const isOneTarget = isSkipped && uuidsOfReferenceKey(first).target === target;
    rowsMax = isOneTarget ? SKIPPING_ROWS : Math.min(2 * rowsMax, REPLICA_LIMITS.pageRowsMax);
  }
}

/**
 * Updates the cached keys from the change feed. Returns `undefined` if the feed is incomplete, if a full scan is
 * cheaper, or if there are too many keys to cache.
 */
const followFeed = async (
  database: Database,
  snapshot: Snapshot,
  before: DanglingReferences,
  sequence: number,
): Promise<Pick<DanglingReferences, "keys" | "scanRows"> | undefined> => {
  const { position, keys } = before;
  if (sequence < position.sequence || !(await canResumeFrom(database, snapshot, position))) return undefined;
  if (sequence === position.sequence) return before;
  const rowsMax = Math.max(FOLLOWED_ROWS_MIN, before.scanRows);
  if (await hasMoreFeedRows(snapshot, position.sequence, sequence, rowsMax)) return undefined;
  const area = separatingAttributeOf(database);
  // These sets only lose members, so that the memory does not grow with the number of changes.
  const unchangedReferrers = new Set(keys.map((key) => uuidAtEnd<Uuid>(key)));
  const unmovedTargets = new Set(keys.map((key) => uuidsOfReferenceKey(key).target));
  // A key can be found twice, because an entry with several creations can appear in the feed more than once.
  const found = new Map<string, Uint8Array>();
  const remember = (doubtful: readonly Uint8Array[]): void => {
    for (const key of doubtful) found.set(hexadecimal(key), Uint8Array.from(key));
  };
  let { scanRows } = before;
  // The feed also lists an entry when the target of one of its references was created or deleted.
  for await (const rows of feedPagesBetween(snapshot, position.sequence, sequence)) {
    const moved = new Set<Uuid>();
    const referring = rows.flatMap(({ uuid, entry }) => {
      const state = entry && stateOf(database, entry);
      const referrer = state?.uuid ?? uuidFromBytes<Uuid>(uuid);
      unchangedReferrers.delete(referrer);
      if (state && area !== undefined && (database.hasCombined || placementOf(state, area).movedMicros > 0))
        moved.add(referrer);
      const references = referencesOf(state, database.index.constraints);
      return [...targetsOf(references)].map((target) => referenceKey(target, referrer));
    });
    scanRows += referring.length;
    remember((await checkReferences(database, snapshot, referring)).doubtful);
    // Such a child does not change when its parent moves, or when another creation becomes visible.
    for (const parent of moved) {
      unmovedTargets.delete(parent);
      for await (const doubtful of scanReferences(database, snapshot, referencesTo(parent))) remember(doubtful);
    }
    if (found.size > REMEMBERED_MAX) return undefined;
  }
  remember(
    keys.filter((key) => unchangedReferrers.has(uuidAtEnd(key)) && unmovedTargets.has(uuidsOfReferenceKey(key).target)),
  );
  return found.size > REMEMBERED_MAX ? undefined : { keys: [...found.values()].sort(compareKeys), scanRows };
};

/** The feed has only an entry's latest row, so it can have far fewer rows than its sequence numbers suggest. */
const hasMoreFeedRows = async (
  snapshot: Snapshot,
  after: number,
  through: number,
  rowsMax: number,
): Promise<boolean> => {
  if (through - after <= rowsMax) return false;
  let count = 0;
  for await (const rows of pagesOf(snapshot, feedBetween(after, through))) {
    count += rows.length;
    if (count > rowsMax) return true;
  }
  return false;
};

const checkReferences = async (
  database: Database,
  snapshot: Snapshot,
  keys: Uint8Array[],
): Promise<{ doubtful: Uint8Array[]; parents: ReadonlySet<Uuid> }> => {
  const targets = keys.map((key) => uuidFromBytes<Uuid>(key, 1));
  const live = await readTargets(database, snapshot, new Set(targets));
  const { children, parents } = await findSeparations(database, snapshot, keys);
  return { doubtful: keys.filter((key, at) => !live.has(targets[at] as Uuid) || children.has(key)), parents };
};
