import { type EntryState, sameCreation } from "@concordat/crdt";
import { twinsAmong } from "../areas/twins.js";
import { deletedTwin } from "../creations/join-twins.js";
import type { EntryTransaction } from "../transaction/entry-transaction.js";

/** Applies a deletion that an operator has confirmed to the other creations from the same `create` of a client. */
export const deleteTwins = async (transaction: EntryTransaction, deleted: EntryState): Promise<void> => {
  const { area, batch, changeId, creations } = transaction;
  const others = batch.creationsOf(deleted.conflictOf ?? deleted.uuid).filter((one) => !sameCreation(one, deleted));
  const twins = twinsAmong([deleted, ...others.map((one) => creations.get(one.uuid) ?? one)]);
  if (!twins.includes(deleted)) return;
  for (const twin of twins.filter(({ kind }) => kind === "live")) {
    const tombstone = deletedTwin(batch, twin, [deleted], area, { ownChange: () => changeId, isAhead: false });
    if (tombstone) await transaction.setCreation(tombstone);
  }
};
