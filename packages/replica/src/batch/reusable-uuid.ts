import type { EntryState } from "@concordat/crdt";
import { hasClientUuid } from "./resent-note.js";

/** A UUID that `create` has drawn starts with its time, which can be slightly ahead of the change ID. */
const DRAWN_WITHIN_MS = 60_000;

/**
 * Returns whether another writer may give a creation's UUID to an entry of its own, as with `save` or `put`. That does
 * not happen to a UUID that `create` or a client has drawn.
 */
export const hasReusableUuid = (creation: EntryState): boolean => {
  const uuid = creation.conflictOf ?? creation.uuid;
  const drawnMs = Number.parseInt(uuid.slice(0, 8) + uuid.slice(9, 13), 16);
  return Math.abs(drawnMs - creation.createdAt.ts / 1_000) > DRAWN_WITHIN_MS && !hasClientUuid(creation);
};
