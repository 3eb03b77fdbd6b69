import { deletedAtOf, type EntryState, HANDING_OVER_MICROS, isElsewhere } from "@concordat/crdt";

/** Returns whether `entry` has left the site and has been delivered, so that its values only wait for the purge. */
export const isDeparted = (entry: EntryState): boolean =>
  entry.kind === "tombstone" &&
  entry.attributes.size > 0 &&
  isElsewhere(entry) &&
  deletedAtOf(entry).ts > HANDING_OVER_MICROS;
