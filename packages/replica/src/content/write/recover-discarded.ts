import { placesOfRecovery, recoveredStates, type ServerUuid, seenIn } from "@concordat/crdt";
import type { Replica } from "../../api/replica.js";
import type { Transaction } from "../../api/transaction.js";
import { storedEntryLimits } from "../../database/rows.js";
import { stateOfText } from "../read/neutral-record.js";
import { ownTransaction } from "./entry-transaction.js";
import { visibleCopy } from "./write-attribute.js";

/**
 * Restores what a refresh or a restore has discarded, within `transaction`, from the `state` that `onDiscard` received.
 *
 * Newer values stay, and counters add up, however often and on however many nodes it is called. Returns `unchanged` if
 * everything is here, or was replaced or deleted by a write that had seen it. An entry whose deletion had not seen some
 * of its values is there again. One with changes ahead of this node's clock is copied into a new entry: set the clock
 * first.
 *
 * @throws ReplicaError `invalid_change` for an invalid `state`, or a transaction that is not from `replica.transact`.
 */
export const recoverDiscarded = async (transaction: Transaction, state: string): Promise<"recovered" | "unchanged"> => {
  const own = ownTransaction(transaction);
  const { changeId, constraints, context, database } = own;
  const discarded = stateOfText(state, storedEntryLimits());
  const held = await Promise.all(placesOfRecovery(discarded).map((uuid) => own.creationAt(uuid)));
  const { withdrawn } = database;
  const isSeen = seenIn(database.state.ruv);
  const recovered = recoveredStates(
    discarded,
    held.filter((one) => one !== undefined),
    {
      seen: (server: ServerUuid) => Math.min(isSeen(server), withdrawn.get(server) ?? Number.POSITIVE_INFINITY),
      changeId,
      changeMicrosMax: context.entryLimits().changeMicrosMax ?? Number.POSITIVE_INFINITY,
      shownCopy: () => visibleCopy(discarded.attributes, changeId, constraints.merges),
    },
  );
  for (const one of recovered) await own.setCreation(one);
  return recovered.length === 0 ? "unchanged" : "recovered";
};

/**
 * Whether `replica` had the entry of a discarded `state`, and it was deleted: also if that is purged. An entry that it
 * never had, or that is there, is none.
 *
 * @throws ReplicaError `invalid_change` for an invalid `state`.
 */
export const wasDeleted = async (replica: Pick<Replica, "lookup" | "ruv">, state: string): Promise<boolean> => {
  const { uuid, createdAt } = stateOfText(state, storedEntryLimits());
  const { kind } = await replica.lookup(uuid);
  if (kind !== "absent") return kind === "tombstone";
  return createdAt.ts <= (replica.ruv().get(createdAt.server)?.seen ?? 0);
};
