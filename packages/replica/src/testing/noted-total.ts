import { type LiveEntry, nextTimestamp, type Uuid } from "@concordat/crdt";
import { WriteBatch } from "../batch/write-batch.js";
import { internalsOf } from "../internals/internals-of.js";
import { writeCounts } from "../merge-type/merge-type-writes.js";
import type { TestNode } from "./test-topology.js";

type Count = Parameters<typeof writeCounts>[1][number];

/**
 * Stores a client's total in the counter's hidden note instead of the client's row. Databases from before format 5 have
 * such totals, and no migration can convert them. The node must be idle.
 */
export const writeNotedTotal = async (node: TestNode, uuid: Uuid, attribute: string, count: Count): Promise<void> => {
  const { database } = internalsOf(node.replica).queries;
  const batch = new WriteBatch(database);
  await batch.load([uuid]);
  const changeId = { server: database.writerUuid, ts: nextTimestamp(node.clock.micros, database.state.clockMicros) };
  const before = batch.visible(uuid) as LiveEntry;
  const counter = writeCounts(before.attributes.get(attribute), [count], changeId);
  if (counter === undefined) return;
  const after = { ...before, attributes: new Map(before.attributes).set(attribute, counter) };
  batch.stageCombined(after, batch.encode(after), changeId);
  batch.builder.addChange(changeId.server, changeId.ts);
  await batch.commit();
};
