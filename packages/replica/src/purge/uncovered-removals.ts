import { type CausalContext, type EntryState, type IsDue, REMOVED, type Seen, versionsOf } from "@concordat/crdt";

/**
 * Restricts `isDue` so that a live entry keeps the removals of values that the version vector `seen` does not cover.
 *
 * Such a value has outlived its writer, as when a site relays a lost hub's write. An old backup or an offline node can
 * deliver the value again at any time, and only the removal distinguishes it from a new write. See
 * docs/internals/purge.md.
 */
export const keepUncoveredRemovals = (entry: EntryState, isDue: IsDue, seen: Seen): IsDue => {
  if (entry.kind === "tombstone") return isDue;
  const isCovered = (context: CausalContext): boolean => [...context].every(([server, ts]) => ts <= seen(server));
  if (!contextsOfSets(entry).every(isCovered)) return () => false;
  return (change, context) => isDue(change, context) && isCovered(context);
};

/** Set elements have no causal context, so the entry's removal stamp records which additions have been replaced. */
const contextsOfSets = ({ attributes }: EntryState): CausalContext[] => {
  const stamp = attributes.get(REMOVED)?.register;
  return stamp && [...attributes.values()].some(({ set }) => set)
    ? versionsOf(stamp).map(({ context }) => context)
    : [];
};
