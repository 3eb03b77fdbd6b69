import type { Ruv, ServerUuid } from "@concordat/crdt";
import { type History, isKnownTo, nameOfCreation, type RecordedChange } from "./history.js";

export interface HealedFork {
  readonly server: ServerUuid;
  /** Up to when the node knew that a partner had its changes: by its disk, or by what the witness showed. */
  readonly knownMicros: number;
  /** Of the partner that showed the fork. */
  readonly witness: Ruv;
}

/**
 * The changes that a healed fork may undo. The witness has purged them, with what they had removed, and the node
 * cannot tell that from what only it has (docs/internals/guarantees.md, "Known limitations").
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

/** Whether `later` deletes an entry that `change` has created, or writes where `change` has, in knowledge of it. */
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
