import type { Ruv, ServerUuid } from "@concordat/crdt";
import { type History, isKnownTo, nameOfCreation, type RecordedChange } from "./history.js";

export interface HealedFork {
  readonly server: ServerUuid;
  /**
   * The latest time up to which a partner had confirmed the node's changes, according to the node's own disk or the
   * partner that revealed the fork.
   */
  readonly knownMicros: number;
  /** The version vector of the witness, which is the partner that revealed the fork. */
  readonly witness: Ruv;
}

/**
 * Returns the removals that fork recovery may undo. The partner that revealed the fork has purged these removals
 * together with the removed data, so the forked node cannot distinguish that data from its own unreplicated changes
 * (docs/limitations.md).
 */
export const forgottenRemovals = (history: History, { server, knownMicros, witness }: HealedFork): RecordedChange[] => {
  const unconfirmed = history.changes.filter(
    (change) => change.server === server && change.ts > knownMicros && !history.isForked(change),
  );
  const isPurged = ({ server, ts }: RecordedChange): boolean => ts <= (witness.get(server)?.purged ?? 0);
  return history.changes.filter(
    (later) => !later.mayBeMissing && isPurged(later) && unconfirmed.some((change) => removesOf(later, change)),
  );
};

/**
 * Returns whether `later` had seen `change`, and either deletes an entry that `change` created or overwrites an
 * attribute that `change` wrote.
 */
const removesOf = (later: RecordedChange, change: RecordedChange): boolean =>
  isKnownTo(later, change) &&
  later.operations.some((removal) =>
    change.operations.some(
      (written) =>
        nameOfCreation(written.creation) === nameOfCreation(removal.creation) &&
        (removal.kind === "attribute"
          ? written.kind === "attribute" && written.attribute === removal.attribute
          : removal.kind === "delete" && written.kind === "create"),
    ),
  );
