import {
  ARRIVALS,
  type ChangeId,
  type EntryState,
  ORIGIN,
  type ValueBytes,
  versionsOf,
  withoutRemovedElements,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { placementOf } from "../database/area.js";

/*
 * The tombstone of a set element or a map key names the removed value. A site that first receives an entry through a
 * move has never had the values that were removed before that move, so it needs no tombstones for them, and must not
 * learn them. The note `ARRIVALS` tells a full node which sites and tombstones those are. See
 * packages/replica/src/replication/site/README.md.
 */

/** An area, and the time of each server's newest removal when the entry first arrived there. */
type Arrival = readonly [area: string, removals: readonly (readonly [server: string, ts: number])[]];

/** Returns the new value of the note for a creation that `move` changes from `before` to `after`, if it needs one. */
export const arrivalsAfter = (
  before: EntryState,
  after: EntryState,
  attribute: string,
  move: ChangeId,
): ValueBytes | undefined => {
  const [{ area: from, movedMicros }, { area: to }] = [placementOf(before, attribute), placementOf(after, attribute)];
  // Without the note, a repeated area would look like a move.
  if (from === to && from !== undefined && movedMicros === 0) return encodeValue([[from, []]]);
  const known = arrivalsOf(before);
  const isNew = (area: string | undefined): area is string =>
    area !== undefined && from !== to && !known.some(([one]) => one === area);
  if (!isNew(from) && !isNew(to)) return undefined;
  // The moving transaction can still remove elements.
  const removals = new Map<string, number>([[move.server, move.ts]]);
  const observe = (server: string, ts: number): void => {
    removals.set(server, Math.max(ts, removals.get(server) ?? 0));
  };
  for (const { server, ts } of elementRemovalsOf(after)) observe(server, ts);
  // A site that moves the entry may itself lack the tombstones from before an earlier move.
  for (const [, rows] of known) for (const [server, ts] of rows) observe(server, ts);
  const added: Arrival[] = [];
  if (isNew(from)) added.push([from, []]);
  if (isNew(to)) added.push([to, [...removals]]);
  return encodeValue([...known, ...added]);
};

/**
 * Returns a test for the removals that preceded every arrival of `entry` in `areas`, or `undefined` if that is unknown.
 */
export const findRemovalsBefore = (
  entry: EntryState,
  attribute: string,
  areas: readonly string[],
): ((removal: ChangeId) => boolean) | undefined => {
  const arrivals = arrivalsOf(entry).filter(([area]) => areas.includes(area));
  const { area: current } = placementOf(entry, attribute);
  if (!arrivals.some(([area]) => area === current)) return undefined;
  return ({ server, ts }) => arrivals.every(([, rows]) => rows.some(([one, newest]) => one === server && ts <= newest));
};

/** Returns whether an entry has been in no other area, although its area was written after its creation. */
export const isInFirstArea = (entry: EntryState, attribute: string): boolean => {
  const { area: current } = placementOf(entry, attribute);
  const arrivals = arrivalsOf(entry);
  return arrivals.length > 0 && arrivals.every(([area]) => area === current);
};

/** Returns the removals whose tombstones a site's copy of `entry` could omit. */
const elementRemovalsOf = (entry: EntryState): ChangeId[] => {
  const removals: ChangeId[] = [];
  withoutRemovedElements(entry, (removal) => {
    removals.push(removal);
    return false;
  });
  return removals;
};

/** Reads all concurrent versions of the note. A site can write the note, so malformed rows are ignored. */
const arrivalsOf = ({ attributes }: EntryState): Arrival[] => {
  const note = attributes.get(ORIGIN)?.named?.get(ARRIVALS);
  const rows = (note ? versionsOf(note) : []).flatMap(({ value }): unknown => (value ? readValue(value) : []));
  return [...new Map(rows.filter(isArrival).map((row) => [JSON.stringify(row), row])).values()];
};

const isArrival = (row: unknown): row is Arrival =>
  Array.isArray(row) &&
  typeof row[0] === "string" &&
  Array.isArray(row[1]) &&
  row[1].every((one) => Array.isArray(one) && typeof one[0] === "string" && typeof one[1] === "number");
