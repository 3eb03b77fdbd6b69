import { type Uuid, uuidFromBytes } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import type { ConstraintIndex } from "../../database/constraint-index.js";
import type { Database } from "../../database/database.js";
import { canGoOnFrom, type FeedPosition } from "../../database/feed-position.js";
import { behind, SPACES, uuidsOfReferenceKey } from "../../database/key-space.js";
import { feedPagesBetween, pagesOf, readHead } from "../../database/snapshot-reads.js";
import { stateOf } from "../../database/stored-state.js";
import { readTargets, referencesOf, targetsOf } from "./ruled-values.js";

/** With more, every page of conflicts is quickly full without a memory. */
const REMEMBERED_MAX = 10_000;
/** After more changes, a full scan is faster. */
const CHANGES_MAX = 10_000;

interface ReferencePair {
  readonly target: Uuid;
  readonly referrer: Uuid;
}

/** References without a target at `position` in the feed. */
interface DanglingReferences {
  readonly position: FeedPosition;
  readonly pairs: readonly ReferencePair[];
}

/** Of each database and schema, after the first scan of all references. */
const KNOWN = new WeakMap<ConstraintIndex, DanglingReferences>();

/**
 * References after `place` that may have no target, ordered by row. The first call scans all references; later ones
 * examine only the known ones and changed entries.
 *
 * @param index of `database`, from before the snapshot, which then includes its rows.
 */
export async function* doubtfulReferences(
  database: Database,
  snapshot: Snapshot,
  index: ConstraintIndex,
  place: Uint8Array | undefined,
): AsyncGenerator<readonly ReferencePair[]> {
  const isRemembered = index.rows === "whole";
  const head = await readHead(snapshot);
  const position = { server: database.serverUuid, sequence: head.sequence, newest: head };
  const before = isRemembered ? KNOWN.get(index) : undefined;
  const known = before && (await pairsSince(database, snapshot, before, head.sequence));
  if (known) {
    KNOWN.set(index, { position, pairs: known });
    const last = place && uuidsOfReferenceKey(place);
    yield last ? known.filter((pair) => byRow(pair, last) > 0) : known;
    return;
  }
  const found: ReferencePair[] = [];
  for await (const rows of pagesOf(snapshot, behind(SPACES.reference, place))) {
    const pairs = await doubtfulOf(
      database,
      snapshot,
      rows.map(({ key }) => uuidsOfReferenceKey(key)),
    );
    if (found.length <= REMEMBERED_MAX) found.push(...pairs);
    yield pairs;
  }
  if (isRemembered && place === undefined && found.length <= REMEMBERED_MAX)
    KNOWN.set(index, { position, pairs: found });
}

/** `undefined` if the feed lacks changes, or has too many. */
const pairsSince = async (
  database: Database,
  snapshot: Snapshot,
  { position, pairs }: DanglingReferences,
  sequence: number,
): Promise<readonly ReferencePair[] | undefined> => {
  const changes = sequence - position.sequence;
  if (changes < 0 || changes > CHANGES_MAX || !(await canGoOnFrom(database, snapshot, position))) return undefined;
  if (changes === 0) return pairs;
  const changed = new Set<Uuid>();
  const found: ReferencePair[] = [];
  // The feed also has the entries whose target was created or deleted.
  for await (const rows of feedPagesBetween(snapshot, position.sequence, sequence)) {
    const referring = rows.flatMap(({ uuid, entry }) => {
      const state = entry && stateOf(database, entry);
      const referrer = state?.uuid ?? uuidFromBytes<Uuid>(uuid);
      // An entry of several creations has several rows in the feed.
      if (changed.has(referrer)) return [];
      changed.add(referrer);
      const references = referencesOf(state, database.index.constraints);
      return [...targetsOf(references)].map((target) => ({ target, referrer }));
    });
    found.push(...(await doubtfulOf(database, snapshot, referring)));
  }
  const all = [...pairs.filter(({ referrer }) => !changed.has(referrer)), ...found];
  return all.length > REMEMBERED_MAX ? undefined : all.sort(byRow);
};

const doubtfulOf = async (
  database: Database,
  snapshot: Snapshot,
  pairs: readonly ReferencePair[],
): Promise<ReferencePair[]> => {
  const targets = await readTargets(database, snapshot, new Set(pairs.map(({ target }) => target)));
  return pairs.filter(({ target }) => !targets.has(target));
};

/** Uuids compare like their bytes. */
const byRow = (left: ReferencePair, right: ReferencePair): number => {
  const [one, other] = [left.target + left.referrer, right.target + right.referrer];
  return one < other ? -1 : Number(one > other);
};
