import { type ChangeId, type Ruv, type RuvRow, rowsEndingWith, type ServerLag, type ServerUuid } from "@concordat/crdt";
import type { KeyRange, Operation } from "@concordat/storage";
import type { Database } from "../database/database.js";
import {
  historyAfter,
  historyBefore,
  historyKey,
  historySinceKey,
  numberBytes,
  readNumber,
  tsOfHistoryKey,
} from "../database/key-space.js";
import { lineageHashOf, type OwnCommit, ownCommitOf } from "../database/rows.js";
import { firstPageOf, pagesIn, removalsOfRows } from "../database/snapshot-reads.js";
import { nodeKeyOf } from "../runtime/node-key.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/**
 * Whether a partner's lineage for one of this node's writers matches a commit on this disk, or belongs to another
 * history.
 */
export type HistoryAnswer =
  | "here"
  | "elsewhere"
  /** The recorded commits cannot tell, for example because the lineage is older than all of them. */
  | "unknown";

/** Looks up a partner's row for one of this node's writers among the commits that were made on this disk. */
export const ownHistoryOf = async (
  database: Database,
  writer: ServerUuid,
  { seen, lineage }: RuvRow,
): Promise<HistoryAnswer> => {
  const ours = database.state.ruv.get(writer);
  const isCurrent = writer === database.writerUuid;
  // If the partner has newer changes by a former writer, there is no fork. The disk was rolled back, and this node only
  // has to catch up.
  if (Math.max(seen, lineage.at) > (ours?.seen ?? 0)) return isCurrent ? "elsewhere" : "unknown";
  // A lineage at time 0 means that the row carries no lineage information.
  if (ours === undefined || lineage.at === 0) return "unknown";
  if (lineage.at === ours.lineage.at && lineage.hash === ours.lineage.hash) return "here";
  if (lineage.at === ours.lineage.at && isCurrent) return "elsewhere";
  const hash = await hashAt(database, writer, lineage.at);
  if (hash !== undefined) return hash === lineage.hash ? "here" : "elsewhere";
  // This node may have pulled a former writer's last changes from a partner, in which case it has no record of those
  // commits.
  if (!isCurrent && lineage.at > (await lastCommitMicros(database, writer))) return "unknown";
  return lineage.at >= (await historySince(database, writer)) ? "elsewhere" : "unknown";
};

/** Returns whether the newest change of `writer` in this database was committed here, and not pulled from a partner. */
export const endsWithOwnCommit = async (database: Database, writer: ServerUuid): Promise<boolean> =>
  (await ownTimeUntil(database, writer, Number.MAX_SAFE_INTEGER - 1)) >= (database.state.ruv.get(writer)?.seen ?? 0);

/** Returns the time of the last recorded commit that `writer` made on this disk, or 0 if there is none. */
export const lastCommitMicros = async (database: Database, writer: ServerUuid): Promise<number> =>
  (await ownCommitBefore(database, writer, Number.MAX_SAFE_INTEGER))?.lineage.at ?? 0;

/**
 * Returns the time since which all commits by `writer` are recorded, in microseconds, or 0 if no commit has been
 * dropped.
 */
export const historySince = async ({ state, store, table }: Database, writer: ServerUuid): Promise<number> => {
  // Return early, because looking up the index of a writer that has not written yet would add a row to the version
  // vector.
  if (!state.ruv.has(writer)) return 0;
  const [bytes] = await store.getMany([historySinceKey(table.indexOf(writer))]);
  return bytes ? readNumber(bytes, 0) : 0;
};

/**
 * Returns the commit that founded the domain, or `undefined` if another server founded it. This commit is never dropped
 * from the history, because every node has it.
 */
export const foundingOf = async (database: Database, writer: ServerUuid): Promise<OwnCommit | undefined> => {
  if (!database.state.ruv.has(writer)) return undefined;
  const first = await firstCommitIn(database, historyBefore(database.table.indexOf(writer), Number.MAX_SAFE_INTEGER));
  return first && isFounding(first) ? first : undefined;
};

const isFounding = ({ sequence }: OwnCommit): boolean => sequence === 0;

export interface ForgetScope {
  /** Only commits up to this time are dropped, in microseconds. */
  readonly throughMicros: number;
  /** Commits with a higher feed number are kept, regardless of their age. */
  readonly sequenceMax: number;
}

/**
 * Returns the operations that drop one page of old local commits. Afterwards, this node can no longer check for a fork
 * against a partner whose position is still at one of those commits.
 */
export const forgetHistoryOperations = async (
  database: Database,
  writer: ServerUuid,
  { throughMicros, sequenceMax }: ForgetScope,
): Promise<Operation[]> => {
  if (!database.state.ruv.has(writer)) return [];
  const index = database.table.indexOf(writer);
  const range = historyBefore(index, throughMicros);
  const { rows } = await firstPageOf(database.store, range, REPLICA_LIMITS.forgottenRowsMax);
  const forgotten = rows.filter(({ key, value }) => {
    const commit = ownCommitOf(key, value);
    return !isFounding(commit) && commit.sequence <= sequenceMax;
  });
  const last = forgotten.at(-1);
  if (last === undefined) return [];
  // After disk damage, the records can also have a gap after these commits.
  const since = Math.max(await historySince(database, writer), tsOfHistoryKey(last.key) + 1);
  return [...removalsOfRows(forgotten), historySinceOperation(index, since)];
};

export const historySinceOperation = (serverIndex: number, micros: number): Operation => ({
  key: historySinceKey(serverIndex),
  value: numberBytes(micros),
});

const hashAt = async ({ store, table }: Database, server: ServerUuid, ts: number): Promise<bigint | undefined> => {
  const [bytes] = await store.getMany([historyKey(table.indexOf(server), ts)]);
  return bytes && lineageHashOf(bytes);
};

/**
 * Returns the rows of a partner's version vector that cover changes which this replica has withdrawn. Such a partner
 * may lack the other history of that server. See ./README.md.
 */
export const withdrawnClaims = async (database: Database, vector: Ruv): Promise<ReadonlyMap<ServerUuid, RuvRow>> => {
  const withdrawn = new Map<ServerUuid, RuvRow>();
  for (const [server, after] of database.withdrawn) {
    const row = vector.get(server);
    if (row === undefined || row.lineage.at <= after) continue;
    if ((await hashAt(database, server, row.lineage.at)) === row.lineage.hash) withdrawn.set(server, row);
  }
  return withdrawn;
};

/**
 * Returns a predicate that matches the withdrawn changes that a partner may have, given the partner's version vector.
 * Returns `undefined` if `vector` covers no withdrawn changes. Changes before the first withdrawn commit belong to the
 * other history.
 */
export const withdrawnChanges = async (
  database: Database,
  vector: Ruv,
): Promise<((change: ChangeId) => boolean) | undefined> => {
  const since = new Map<ServerUuid, number>();
  for (const server of (await withdrawnClaims(database, vector)).keys()) {
    const after = database.withdrawn.get(server) ?? 0;
    const first = await firstCommitIn(database, historyAfter(database.table.indexOf(server), after));
    since.set(server, Math.max(after + 1, first?.sinceMicros ?? 0));
  }
  return since.size === 0 ? undefined : ({ server, ts }) => ts >= (since.get(server) ?? Number.POSITIVE_INFINITY);
};

/**
 * Returns whether a `ServerLag` in a `RefreshRequired` message is caused by withdrawn changes rather than by a missed
 * purge.
 */
export const isWithdrawnClaim = ({ seen, purged }: ServerLag): boolean => seen >= purged;

export async function* commitsAfter(database: Database, server: ServerUuid, ts: number): AsyncGenerator<OwnCommit> {
  for await (const rows of pagesIn(database.store, historyAfter(database.table.indexOf(server), ts)))
    for (const { key, value } of rows) yield ownCommitOf(key, value);
}

/** Returns the number of commits that `writer` has made on this disk after `micros`. */
export const countCommitsAfter = async (database: Database, writer: ServerUuid, micros: number): Promise<number> => {
  let count = 0;
  for await (const rows of pagesIn(database.store, historyAfter(database.table.indexOf(writer), micros)))
    count += rows.length;
  return count;
};

/**
 * Scans `someTimes` in ascending order, stops at the first time that is not in a local commit, and returns the previous
 * time. A time that is not in a local commit comes from another history. Times before the recorded commits are treated
 * as local.
 */
export const lastOwnTime = async (
  database: Database,
  writer: ServerUuid,
  someTimes: ReadonlySet<number>,
): Promise<number | undefined> => {
  const times = [...someTimes].sort((one, other) => other - one);
  const since = await historySince(database, writer);
  let last: number | undefined;
  const isNext = (until: number): boolean => (times.at(-1) ?? Number.POSITIVE_INFINITY) <= until;
  while (isNext(since - 1)) last = times.pop();
  for await (const { lineage, sinceMicros } of commitsAfter(database, writer, since - 1)) {
    if (times.length === 0 || isNext(sinceMicros - 1)) break;
    while (isNext(lineage.at)) last = times.pop();
  }
  return last;
};

/**
 * Returns a predicate that matches the times after `micros` at which `writer` committed nothing on this disk. A change
 * by `writer` with such a time comes from another history. Times before the recorded commits are treated as local.
 */
export const otherHistoryTimes = async (
  database: Database,
  writer: ServerUuid,
  micros: number,
): Promise<(ts: number) => boolean> => {
  const since = await historySince(database, writer);
  const commits = await Array.fromAsync(commitsAfter(database, writer, micros));
  return (ts) => {
    let [low, high] = [0, commits.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((commits[middle] as OwnCommit).lineage.at < ts) low = middle + 1;
      else high = middle;
    }
    return ts >= since && ts < (commits[low]?.sinceMicros ?? Number.POSITIVE_INFINITY);
  };
};

/** Returns the latest time up to `micros` that `lastOwnTime` would attribute to a local commit. */
export const ownTimeUntil = async (database: Database, writer: ServerUuid, micros: number): Promise<number> => {
  const commit = await ownCommitBefore(database, writer, micros + 1);
  return Math.max(commit?.lineage.at ?? 0, Math.min(micros, (await historySince(database, writer)) - 1));
};

export const ownCommitBefore = async (
  database: Database,
  writer: ServerUuid,
  ts: number,
): Promise<OwnCommit | undefined> => {
  if (!database.state.ruv.has(writer)) return undefined;
  return firstCommitIn(database, { ...historyBefore(database.table.indexOf(writer), ts), reverse: true });
};

/**
 * Returns a node's writers that have changes after `micros`, in the order in which they wrote.
 *
 * @param node any server UUID or writer UUID of the node. The default is this node.
 */
export const writersAfter = ({ serverUuid, state }: Database, micros: number, node = serverUuid): ServerUuid[] =>
  [...rowsEndingWith(state.ruv, nodeKeyOf(node))]
    .filter(([, { seen }]) => seen > micros)
    .sort(([, one], [, other]) => one.seen - other.seen)
    .map(([server]) => server);

const firstCommitIn = async ({ store }: Database, range: KeyRange): Promise<OwnCommit | undefined> => {
  const [row] = (await firstPageOf(store, range, 1)).rows;
  return row && ownCommitOf(row.key, row.value);
};
