import {
  type ChangeId,
  causalChangesOfAttribute,
  deletedEntry,
  isHiddenNote,
  type LiveEntry,
  seenIn,
  type Tombstone,
} from "@concordat/crdt";
import type { Database } from "../database/database.js";

/**
 * Deletes an entry, without claiming to have seen a move that may have arrived alone. A site receives only the area of
 * an entry that has left, and can pass that area to a hub which lacks the rest of the move's transaction. The deletion
 * would otherwise hide the rest without a conflict.
 *
 * @param attribute the area attribute, if the cluster has sites.
 */
export const deletedDespiteMove = (
  { site, state }: Database,
  entry: LiveEntry,
  changeId: ChangeId,
  attribute: string | undefined,
): Tombstone => {
  const tombstone = deletedEntry(entry, changeId);
  const move = attribute === undefined || site ? undefined : entry.attributes.get(attribute)?.register?.changeId;
  if (move === undefined || move.server === changeId.server) return tombstone;
  const seenMicros = seenIn(state.ruv)(move.server);
  if (move.ts <= Math.max(seenMicros, entry.createdAt.ts)) return tombstone;
  const others = [...entry.attributes].filter(([name]) => name !== attribute && !isHiddenNote(name));
  const times = others
    .flatMap(([, one]) => [...causalChangesOfAttribute(one)])
    .flatMap(({ changeId: { server, ts } }) => (server === move.server ? ts : []));
  // Another value from that transaction or a later one shows that the whole entry has arrived.
  const knownMicros = times.reduce((latest, ts) => Math.max(latest, ts), seenMicros);
  if (knownMicros >= move.ts) return tombstone;
  const context = new Map(tombstone.deletion.context);
  if (knownMicros > 0) context.set(move.server, knownMicros);
  else context.delete(move.server);
  return { ...tombstone, deletion: { ...tombstone.deletion, context } };
};
