import type { ServerUuid } from "./uuid.js";

/**
 * A change ID (CID), which identifies a write transaction by its timestamp and server. `ts` is in microseconds since
 * the Unix epoch, and is exact until the year 2255. See packages/replica/src/lineage/README.md.
 */
export interface ChangeId {
  readonly ts: number;
  readonly server: ServerUuid;
}

/** Compares change IDs by timestamp, then by server UUID. This is a total order. */
export const compareChangeIds = (left: ChangeId, right: ChangeId): number => {
  if (left.ts !== right.ts) return left.ts - right.ts;
  if (left.server === right.server) return 0;
  return left.server < right.server ? -1 : 1;
};

/**
 * Returns the later of two change IDs.
 *
 * @internal
 */
export const laterChangeId = (left: ChangeId, right: ChangeId): ChangeId =>
  compareChangeIds(left, right) >= 0 ? left : right;

/**
 * Returns the timestamp for the next transaction, in microseconds. As in a Lamport clock, it is later than every change
 * that this replica has written or applied (`seenMicros`). A replica whose clock is slow or jumps therefore never
 * reuses a change ID, and can still overwrite the values that it has read.
 */
export const nextTimestamp = (wallMicros: number, seenMicros: number): number => Math.max(wallMicros, seenMicros + 1);

/**
 * The timestamp used for default values. It is so early that any other write to the same location wins. The change ID
 * is still unambiguous: when an entry is created, one server writes all of its defaults, and that server uses this
 * timestamp for nothing else.
 *
 * @internal
 */
export const DEFAULT_MICROS = 1;
