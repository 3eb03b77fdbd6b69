import { type Uuid, uuidFromBytes } from "@concordat/crdt";
import { compareKeys, type KeyRange, type Snapshot } from "@concordat/storage";
import { type FixedKinds, fixedAttributeOf, fixedKindsOf } from "../areas/fixed-kinds.js";
import { findSeparations } from "../areas/separated-children.js";
import { readTargets, referencesOf, targetsOf } from "../constraint/ruled-values.js";
import { placementOf } from "../database/area.js";
import type { ConstraintIndex } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { canResumeFrom, type FeedPosition } from "../database/feed-position.js";
import { behind, referenceKey, referencesTo, SPACES, uuidAtEnd, uuidsOfReferenceKey } from "../database/key-space.js";
import { feedPagesBetween, pageOf, readHead } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/**
 * The maximum number of dangling references to cache. If there are more, no cache is needed, because a scan quickly
 * finds enough of them to fill a page of conflicts.
 */
const REMEMBERED_MAX = 10_000;
/** If there are more changes than this, a full scan is faster than updating the cache. */
const CHANGES_MAX = 10_000;

/** The keys of the references that were doubtful at `position` in the feed. */
interface DanglingReferences {
  readonly position: FeedPosition;
  readonly fixed: FixedKinds;
  readonly keys: readonly Uint8Array[];
}

/** The cached dangling references of each database and schema. The first full scan fills the cache. */
const KNOWN = new WeakMap<ConstraintIndex, DanglingReferences>();

/**
 * Yields the keys of possibly dangling references in order, starting after the key `after`. The first call checks all
 * targets. Later calls check only the cached ones and the entries that have changed. The reference from a child with a
 * fixed area to a parent in another area is included.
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
  const fixed = fixedKindsOf(database);
  const known = before?.fixed === fixed && (await keysSince(database, snapshot, before, head.sequence));
  if (known) {
    KNOWN.set(index, { position, fixed, keys: known });
    yield after ? known.filter((key) => compareKeys(key, after) > 0) : known;
    return;
  }
  const found: Uint8Array[] = [];
  for await (const keys of scanReferences(database, snapshot, behind(SPACES.reference, after))) {
    // Copy the keys, because each may be a view that keeps its whole page alive.
    if (found.length <= REMEMBERED_MAX) found.push(...keys.map((key) => Uint8Array.from(key)));
    yield keys;
  }
  if (isRemembered && !after && found.length <= REMEMBERED_MAX) KNOWN.set(index, { position, fixed, keys: found });
}

/** The page size while each target has more references than fit on a page. */
const SKIPPING_ROWS = 4;

/** Yields the keys of the doubtful references. It skips a live target's other references, except for a parent's. */
async function* scanReferences(
  database: Database,
  snapshot: Snapshot,
  range: KeyRange,
): AsyncGenerator<readonly Uint8Array[]> {
  let rest = range;
  for (let rowsMax: number = REPLICA_LIMITS.pageRowsMax; ; ) {
    const { rows, more } = await pageOf(snapshot, rest, rowsMax);
    const keys = rows.map(({ key }) => key);
    const [first, last] = [keys[0], keys.at(-1)];
    if (first === undefined || last === undefined) return;
    const { doubtful, parents } = await checkReferences(database, snapshot, keys);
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
  const area = fixedAttributeOf(database);
  const moved = new Set<Uuid>();
  // The feed also lists an entry when the target of one of its references was created or deleted.
  for await (const rows of feedPagesBetween(snapshot, position.sequence, sequence)) {
    const referring = rows.flatMap(({ uuid, entry }) => {
      const state = entry && stateOf(database, entry);
      const referrer = state?.uuid ?? uuidFromBytes<Uuid>(uuid);
      // An entry with several creations can appear in the feed more than once.
      if (changed.has(referrer)) return [];
      changed.add(referrer);
      if (state && area !== undefined && (database.hasCombined || placementOf(state, area).movedMicros > 0))
        moved.add(referrer);
      const references = referencesOf(state, database.index.constraints);
      return [...targetsOf(references)].map((target) => referenceKey(target, referrer));
    });
    found.push(...(await checkReferences(database, snapshot, referring)).doubtful);
  }
  // A child with a fixed area does not change when its parent moves, or when another creation becomes visible.
  const isUnchanged = (key: Uint8Array): boolean => !changed.has(uuidAtEnd(key));
  for (const parent of moved)
    for await (const doubtful of scanReferences(database, snapshot, referencesTo(parent)))
      found.push(...doubtful.filter(isUnchanged).map((key) => Uint8Array.from(key)));
  const all = [...keys.filter((key) => isUnchanged(key) && !moved.has(uuidsOfReferenceKey(key).target)), ...found];
  return all.length > REMEMBERED_MAX ? undefined : all.sort(compareKeys);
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
