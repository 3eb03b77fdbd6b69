import {
  type ChangeId,
  diffRuv,
  type EntryState,
  isUnseen,
  type Ruv,
  type ServerUuid,
  seenIn,
  type Uuid,
} from "@concordat/crdt";
import { ReplicaError } from "../api/replica-error.js";
import { isInRecordRange, isRecordUuid } from "./record-uuid.js";
import { isInRanges, type UuidRanges } from "./uuid-ranges.js";

/**
 * The ranges of UUIDs in which disk damage has destroyed entries. The version vector is true for every stored entry, and
 * for every UUID outside these ranges. See `packages/replica/src/maintenance/salvage/README.md`.
 */
export interface Holes {
  /** The ID that `acknowledgeLoss` accepts. Further damage changes it. */
  readonly id: string;
  readonly ranges: UuidRanges;
  /** For each server, a time that no change in a lost entry exceeds. */
  readonly need: Readonly<Record<ServerUuid, number>>;
  /** The database's clock at the time of the salvage. */
  readonly sinceMicros: number;
  /** The lost entries that surviving rows have named. */
  readonly named: readonly LostEntry[];
  /** The unique values of the lost entries. The field is absent if they are unknown. */
  readonly claims?: LostClaims | undefined;
  /** Whether the disk was also damaged within the day before. A full copy then waits for an operator. */
  readonly isRepeated: boolean;
  /** Whether no entry had a UUID in the range of the history records. The field is absent if that is unknown. */
  readonly isRecordRangePure?: boolean | undefined;
  /** Set once an operator has allowed backups. */
  readonly isAcknowledged?: true;
}

export interface LostEntry {
  readonly uuid: Uuid;
  /** The list of the entry's area in the area feed, if it is known. */
  readonly list?: number;
}

export interface LostClaims {
  /** The description of the schema under which the values were indexed, in hexadecimal. */
  readonly schema: string;
  /** The `ValueKey` of each value. */
  readonly keys: readonly string[];
}

/** The maximum number of ranges, and of entries in one reply. It stays below the limit of a `Fetch` message. */
export const HOLES_MAX = 1_000;

/** A database with a larger version vector is replaced instead, because `need` must fit into one row and one reply. */
export const HOLE_SERVERS_MAX = 20_000;

export const HOLES_MESSAGE =
  "Disk damage has made some entries unreadable. Until they have been repaired, this node rejects the requests that could depend on them.";

interface WithHoles {
  readonly holes?: Holes | undefined;
}

/** Returns whether only history records are missing. */
export const holdsOnlyRecords = ({ isRecordRangePure, ranges }: Holes): boolean =>
  ranges.every(
    ({ first, last }) =>
      isInRecordRange(first) && isInRecordRange(last) && (isRecordRangePure ?? (first === last && isRecordUuid(first))),
  );

/** Returns whether an entry may exist even if it is not stored. */
export const isInHole = ({ holes }: WithHoles, uuid: Uuid): boolean =>
  holes !== undefined && isInRanges(holes.ranges, uuid);

export const lostEntryError = (uuid: Uuid): ReplicaError =>
  new ReplicaError(
    "database_corrupt",
    `Entry ${uuid} may be among the entries that disk damage has made unreadable. Retry after the repair.`,
    { entry: uuid },
  );

/** Returns whether a creation that is not stored may be a lost entry, or a part of one. */
export const mayBeLost = ({ holes }: WithHoles, { conflictOf, createdAt, uuid }: EntryState): boolean => {
  const name = conflictOf ?? uuid;
  if (holes === undefined || !isInRanges(holes.ranges, name)) return false;
  return createdAt.ts <= (holes.need[createdAt.server] ?? 0) || holes.named.some((lost) => lost.uuid === name);
};

/** Returns the newest change of each server that may be lost, and that `theirs` does not cover. */
export const unsharedChanges = ({ need }: Holes, theirs: Ruv): ChangeId[] =>
  Object.entries(need)
    .map(([server, ts]) => ({ server: server as ServerUuid, ts }))
    .filter((change) => isUnseen(change, seenIn(theirs)));

/** Returns whether `reader` has missed a deletion that `purger` has purged. */
export const hasMissedPurge = (reader: Ruv, purger: Ruv): boolean =>
  ["consumer-lags", "critical"].includes(diffRuv(reader, purger).kind);

/** Returns whether the entries of a node with the version vector `theirs` are at least as new as the lost entries. */
export const isProof = (holes: Holes, ours: Ruv, theirs: Ruv): boolean =>
  theirs.size > 0 && unsharedChanges(holes, theirs).length === 0 && !hasMissedPurge(theirs, ours);
