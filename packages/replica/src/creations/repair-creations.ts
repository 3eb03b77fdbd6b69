import type { Seen } from "@concordat/crdt";
import { isAhead, keepTogether, type RepairScope } from "../areas/keep-together.js";
import { ownChangeIn } from "../batch/own-change.js";
import type { WriteBatch } from "../batch/write-batch.js";
import { joinCreations } from "./join-creations.js";
import { joinTwins } from "./join-twins.js";
import { deleteMissedCopies } from "./missed-copies.js";
import { completeSplitWrites } from "./split-writes.js";

/** On a full node, adds the writes that make the several creations of a UUID in `batch` behave like one entry. */
export const repairCreations = async (batch: WriteBatch, scope: RepairScope, supplierSeen: Seen): Promise<void> => {
  const { database } = batch;
  const { attribute } = scope;
  if (!batch.writes || database.site || !database.hasCombined) return;
  const ownChange = ownChangeIn(batch);
  const uuids = await batch.combinedWrites();
  await keepTogether(batch, uuids, scope);
  for (const uuid of uuids) {
    const changes = { ownChange, isAhead: isAhead(batch, scope) };
    deleteMissedCopies(batch, uuid, changes);
    joinTwins(batch, uuid, attribute, changes);
    completeSplitWrites(batch, uuid, attribute, ownChange);
    joinCreations(batch, uuid, attribute, supplierSeen);
  }
};
