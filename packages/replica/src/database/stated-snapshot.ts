import { alignedRuv, differingRows, type PartedRuv } from "@concordat/crdt";
import type { Snapshot, SnapshotOptions } from "@concordat/storage";
import { type AreaFeedState, readAreaFeed } from "./area-feed-state.js";
import type { Database } from "./database.js";
import { ruvKey } from "./key-space.js";
import { type Head, ruvRowOf } from "./rows.js";
import { readHead } from "./snapshot-reads.js";
import { readStoredRuv } from "./stored-ruv.js";

/** A snapshot with its version vector and newest commit. */
export interface StatedSnapshot {
  readonly snapshot: Snapshot;
  readonly ruv: PartedRuv;
  readonly head: Head;
  readonly areaFeed: AreaFeedState | undefined;
}

/**
 * Takes a snapshot, which the caller must close. The version vector and the head come from memory, unless a commit
 * overlaps with the call or the last commit has failed.
 */
export const takeStatedSnapshot = async (database: Database, options?: SnapshotOptions): Promise<StatedSnapshot> => {
  const { isInDoubt, runningCommit, state } = database;
  const snapshot = await database.readable.snapshot(options);
  const isKnown = !isInDoubt && !database.isInDoubt;
  const isSettled = !runningCommit && !database.runningCommit && state === database.state;
  if (isKnown && isSettled) return { snapshot, ruv: state.ruv, head: state.head, areaFeed: state.areaFeed };
  try {
    const ruv = isKnown
      ? await readMovedRows(database, snapshot, state.ruv)
      : alignedRuv((await readStoredRuv(snapshot)).ruv, state.ruv);
    const isSameFeed = isKnown && state.areaFeed === (database.runningCommit ?? database).state.areaFeed;
    const areaFeed = isSameFeed ? state.areaFeed : await readAreaFeed(snapshot);
    return { snapshot, ruv, head: await readHead(snapshot), areaFeed };
  } catch (error) {
    await snapshot.close();
    throw error;
  }
};

export const withStatedSnapshot = async <T>(
  database: Database,
  use: (stated: StatedSnapshot) => Promise<T>,
  options?: SnapshotOptions,
): Promise<T> => {
  const stated = await takeStatedSnapshot(database, options);
  try {
    return await use(stated);
  } finally {
    await stated.snapshot.close();
  }
};

/** Returns the snapshot's version vector, reading only the rows that differ between `before` and the running commit. */
const readMovedRows = async (database: Database, snapshot: Snapshot, before: PartedRuv): Promise<PartedRuv> => {
  const moved = [...differingRows(database.pendingRuv, before)];
  const stored = await snapshot.getMany(moved.map(([server]) => ruvKey(database.table.indexOf(server))));
  const rows = stored.filter((bytes) => bytes !== undefined).map(ruvRowOf);
  return before.with(rows.map(({ server, row }) => [server, row]));
};
