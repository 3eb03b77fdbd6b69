import { UUID_BYTES } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import type { Operation } from "@concordat/storage";
import { memberKey, NOTHING, NUMBER_BYTES, numberBytes, readNumber } from "../../database/key-space.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";

/**
 * The rows of the index row `key`: the entries that show its value, ordered by uuid, so that one read finds them. If
 * they do not fit, the row has their number, and each entry has a row of its own, so that a change rewrites no long
 * row. Removes none of those.
 *
 * @param others how many more have their own rows already.
 */
export const rowsOfValue = (key: Uint8Array, uuids: readonly Uint8Array[], others = 0): Operation[] => {
  if (fitsRow(others + uuids.length)) return [{ key, value: uuids.length === 0 ? undefined : joinedBytes(uuids) }];
  const members = uuids.map((uuid) => ({ key: memberKey(key, uuid), value: NOTHING }));
  return [{ key, value: numberBytes(others + uuids.length) }, ...members];
};

export const isMany = (row: Uint8Array): boolean => row.length === NUMBER_BYTES;

/** How many entries show the value of an index row. */
export const entriesOfRow = (row: Uint8Array | undefined): number => {
  if (row === undefined) return 0;
  return isMany(row) ? readNumber(row, 0) : row.length / UUID_BYTES;
};

export const fitsRow = (entries: number): boolean => entries <= REPLICA_LIMITS.indexRowEntriesMax;
