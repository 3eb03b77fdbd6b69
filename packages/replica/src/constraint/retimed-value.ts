import type { NamedKind, ValueBytes } from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { JOINT, STANDING, type Standing } from "../merge-type/visible-state.js";

/**
 * A hidden note next to a reference to a UUID that was created more than once. It names the creation that holds the
 * UUID. Older versions hide the reference without it.
 */
export const MEANT: NamedKind = "x.concordat/meant";

/**
 * A hidden note next to the area of a child: `[uuid of the parent, time of the parent's area]`. It stops a node that
 * has an older area of the parent from moving the child back. See section 10 of the data model.
 */
export const FOLLOWS: NamedKind = "x.concordat/follows";

/**
 * Updates the timestamps inside one of this library's hidden notes.
 *
 * @param timeOf returns the new time for each timestamp, which may be unchanged.
 */
export const retimedValue = (kind: NamedKind, bytes: ValueBytes, timeOf: (micros: number) => number): ValueBytes => {
  if (kind === JOINT) {
    const [ts, sum] = readValue(bytes) as readonly [number, number];
    return encodeValue([timeOf(ts), sum]);
  }
  if (kind === STANDING) {
    const standings = readValue(bytes) as unknown as readonly Standing[];
    return encodeValue(standings.map(([value, at, since, ...others]) => [value, timeOf(at), timeOf(since), ...others]));
  }
  if (kind === FOLLOWS) {
    const [parent, movedAt] = readValue(bytes) as readonly [string, number];
    // Another node may have written the parent's area. Its time then stays, and a later one would block the next move.
    return encodeValue([parent, Math.min(movedAt, timeOf(movedAt))]);
  }
  if (kind !== MEANT) return bytes;
  const meant = readValue(bytes) as readonly (readonly [string, number, number])[];
  return encodeValue(meant.map(([target, createdAt, writtenAt]) => [target, timeOf(createdAt), timeOf(writtenAt)]));
};
