import type { EntryState, Uuid } from "@concordat/crdt";
import type { KeyRange, Snapshot } from "@concordat/storage";
import type { Database } from "../../database/database.js";
import { behind, referenceKey, SPACES, uuidsOfReferenceKey } from "../../database/key-space.js";
import { withSnapshot } from "../../database/snapshot-reads.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";

export interface WrittenEntry {
  readonly uuid: Uuid;
  readonly before: EntryState | undefined;
  readonly after: EntryState | undefined;
}

/** The entries that now show or hide a reference, because `written` created or deleted its target. */
export const referrersSeenAnew = async (
  { index, store }: Database,
  written: readonly WrittenEntry[],
): Promise<ReadonlySet<Uuid>> => {
  const found = new Set<Uuid>();
  if (index.constraints.referring.length === 0) return found;
  const changed = written.filter(({ before, after }) => (before?.kind === "live") !== (after?.kind === "live"));
  const targets = changed.map(({ uuid }) => uuid);
  if (targets.length === 0) return found;
  return withSnapshot(store, async (snapshot) => {
    let next: Uuid | undefined;
    for (const target of targets.sort()) {
      // No references exist between the last target and `next`.
      if (next !== undefined && target < next) continue;
      next = await addReferrers(snapshot, target, found);
      if (next === undefined) break;
    }
    return found;
  });
};

/** @returns the first uuid after `target` with referrers. */
const addReferrers = async (snapshot: Snapshot, target: Uuid, found: Set<Uuid>): Promise<Uuid | undefined> => {
  let range: KeyRange = { ...SPACES.reference, from: referenceKey(target, FIRST) };
  // Most targets are new entries without referrers.
  for (let rowsMax = 1; ; rowsMax = REPLICA_LIMITS.pageRowsMax) {
    const { rows, more } = await snapshot.scan(range, { rowsMax, bytesMax: REPLICA_LIMITS.pageBytesMax });
    for (const row of rows) {
      const { target: other, referrer } = uuidsOfReferenceKey(row.key);
      if (other !== target) return other;
      found.add(referrer);
    }
    if (!more) return undefined;
    range = behind(range, rows.at(-1)?.key);
  }
};

const FIRST = "00000000-0000-0000-0000-000000000000" as Uuid;
