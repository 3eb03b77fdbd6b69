import { type Uuid, uuidFromBytes } from "@concordat/crdt";
import { compareKeys, type Snapshot } from "@concordat/storage";
import type { ConstraintIndex } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { canResumeFrom, type FeedPosition } from "../database/feed-position.js";
import { behind, referenceKey, referencesTo, SPACES, uuidAtEnd, uuidsOfReferenceKey } from "../database/key-space.js";
import { feedPagesBetween, firstRowOf, pageOf, pagesOf, readHead, withSnapshot } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { readTargets, referencesOf, targetsOf } from "./ruled-values.js";

/**
 * The maximum number of dangling references to cache. If there are more, no cache is needed, because a scan quickly
 * finds enough of them to fill a page of conflicts.
 */
const REMEMBERED_MAX = 10_000;
/** If there are more changes than this, a full scan is faster than updating the cache. */
const CHANGES_MAX = 10_000;

/** The keys of the references that had no target at `position` in the feed. */
interface DanglingReferences {
  readonly position: FeedPosition;
  readonly keys: readonly Uint8Array[];
}

/** The cached dangling references of each database and schema. The first full scan fills the cache. */
const KNOWN = new WeakMap<ConstraintIndex, DanglingReferences>();

/**
 * Yields the keys of possibly dangling references in order, starting after the key `after`. The first call checks all
 * targets. Later calls check only the cached ones and the entries that have changed.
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
  const before = isRemembered ? KNOWN.get(index) : undefined;
  const known = before && (await keysSince(database, snapshot, before, head.sequence));
  if (known) {
    KNOWN.set(index, { position, keys: known });
    yield after ? known.filter((key) => compareKeys(key, after) > 0) : known;
    return;
  }
  const found: Uint8Array[] = [];
  for await (const keys of scanReferences(database, snapshot, after)) {
    // Copy the keys, because each may be a view that keeps its whole page alive.
    if (found.length <= REMEMBERED_MAX) found.push(...keys.map((key) => Uint8Array.from(key)));
    yield keys;
  }
  if (isRemembered && !after && found.length <= REMEMBERED_MAX) KNOWN.set(index, { position, keys: found });
}

/** The page size while each target has more references than fit on a page. */
const SKIPPING_ROWS = 4;

/** Yields the keys of the references without a target. After a live target, it skips that target's other references. */
async function* scanReferences(
  database: Database,
  snapshot: Snapshot,
  after: Uint8Array | undefined,
): AsyncGenerator<readonly Uint8Array[]> {
  let rest = behind(SPACES.reference, after);
  for (let rowsMax: number = REPLICA_LIMITS.pageRowsMax; ; ) {
    const { rows, more } = await pageOf(snapshot, rest, rowsMax);
    const keys = rows.map(({ key }) => key);
    const [first, last] = [keys[0], keys.at(-1)];
    if (first === undefined || last === undefined) return;
    const doubtful = await doubtfulOf(database, snapshot, keys);
    const isLive = doubtful.at(-1) !== last;
    yield doubtful;
    if (!more) return;
    const { target } = uuidsOfReferenceKey(last);
    rest = isLive ? { ...rest, from: referencesTo(target).to as Uint8Array } : behind(rest, last);
    const isOneTarget = isLive && uuidsOfReferenceKey(first).target === target;
    rowsMax = isOneTarget ? SKIPPING_ROWS : Math.min(2 * rowsMax, REPLICA_LIMITS.pageRowsMax);
  }
}

/**
 * Updates the cached keys from the change feed. Returns `undefined` if the feed is incomplete or has too many changes.
 */
const keysSince = async (
  database: Database,
  snapshot: Snapshot,
  { position, keys }: DanglingReferences,
  sequence: number,
): Promise<readonly Uint8Array[] | undefined> => {
  const changes = sequence - position.sequence;
  if (changes < 0 || changes > CHANGES_MAX || !(await canResumeFrom(database, snapshot, position))) return undefined;
  if (changes === 0) return keys;
  const changed = new Set<Uuid>();
  const found: Uint8Array[] = [];
  // The feed also lists an entry when the target of one of its references was created or deleted.
  for await (const rows of feedPagesBetween(snapshot, position.sequence, sequence)) {
    const referring = rows.flatMap(({ uuid, entry }) => {
      const state = entry && stateOf(database, entry);
      const referrer = state?.uuid ?? uuidFromBytes<Uuid>(uuid);
      // An entry with several creations can appear in the feed more than once.
      if (changed.has(referrer)) return [];
      changed.add(referrer);
      const references = referencesOf(state, database.index.constraints);
      return [...targetsOf(references)].map((target) => referenceKey(target, referrer));
    });
    found.push(...(await doubtfulOf(database, snapshot, referring)));
  }
  const all = [...keys.filter((key) => !changed.has(uuidAtEnd(key))), ...found];
  return all.length > REMEMBERED_MAX ? undefined : all.sort(compareKeys);
};

const doubtfulOf = async (database: Database, snapshot: Snapshot, keys: Uint8Array[]): Promise<Uint8Array[]> => {
  const targets = keys.map((key) => uuidFromBytes<Uuid>(key, 1));
  const live = await readTargets(database, snapshot, new Set(targets));
  return keys.filter((_, at) => !live.has(targets[at] as Uuid));
};

/** Returns the entries that refer to any of `targets`. */
export const referrersOf = async ({ index, store }: Database, targets: readonly Uuid[]): Promise<Set<Uuid>> => {
  const found = new Set<Uuid>();
  if (index.constraints.referring.length === 0 || targets.length === 0) return found;
  await withSnapshot(store, async (snapshot) => {
    let next = "";
    for (const target of targets.toSorted()) {
      // No references point to any UUID between the previous target and `next`, so most new entries can be skipped
      // without a read.
      if (target < next) continue;
      const range = referencesTo(target);
      const first = await firstRowOf(snapshot, { ...SPACES.reference, from: range.from });
      if (first === undefined) return;
      next = uuidsOfReferenceKey(first.key).target;
      if (next !== target) continue;
      for await (const rows of pagesOf(snapshot, range)) for (const { key } of rows) found.add(uuidAtEnd(key));
    }
  });
  return found;
};
