import { type EntryState, type Ruv, type Seen, seenIn, withoutWithdrawn } from "@concordat/crdt";
import type { Database } from "../../database/database.js";
import { withdrawnChanges, withdrawnClaims } from "../../lineage/own-history.js";

/** Filters the states that a supplier sends. */
export interface WithdrawnFilter {
  /** Returns `states` without the withdrawn changes. */
  readonly accepted: (states: readonly EntryState[]) => EntryState[];
  /** Returns whether the creation of an entry was withdrawn. Only the new changes to such an entry are accepted. */
  readonly isPartial: (state: EntryState) => boolean;
  /** The changes that the supplier has seen. It may lack the other history of a server with withdrawn changes. */
  readonly theirs: Seen;
}

/**
 * Returns the filter for a supplier whose version vector `ruv` covers changes that this node has withdrawn, and
 * `undefined` for any other supplier. This node already has those changes under a new server UUID, so applying them
 * again would count them twice. See packages/replica/src/lineage/README.md.
 */
export const withdrawnFilter = async (database: Database, ruv: Ruv): Promise<WithdrawnFilter | undefined> => {
  const isWithdrawn = await withdrawnChanges(database, ruv);
  if (isWithdrawn === undefined) return undefined;
  const claims = await withdrawnClaims(database, ruv);
  const [ours, claimed] = [seenIn(database.state.ruv), seenIn(ruv)];
  return {
    accepted: (states) => states.flatMap((state) => withoutWithdrawn(state, isWithdrawn, ours) ?? []),
    isPartial: ({ createdAt }) => isWithdrawn(createdAt),
    theirs: (server) => (claims.has(server) ? (database.withdrawn.get(server) ?? 0) : claimed(server)),
  };
};
