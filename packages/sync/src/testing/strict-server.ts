import type { Client, KindChanges, Uuid } from "@concordat/client";
import { oneDevice } from "./one-device.js";
import type { Board } from "./sync-world.js";

/** Starts a node with one task that has 40 votes, and a synced client. The test decides which writes the node rejects. */
export const strictServer = async () => {
  const all = await oneDevice(1);
  const { db, id, node, world } = all;
  await node.db.kinds.task.modify(id, { votes: 40 });
  await db.sync();
  /** Makes the node reject the next write that it checks, and accept all later ones. */
  const rejectNext = (): void => {
    const verdicts = [false];
    world.grant("ann", ["north"], { allows: () => verdicts.pop() ?? true });
  };
  /** Changes the task and creates a comment, in one transaction. */
  const record = (changes: KindChanges<Board["task"]>, tab = db) =>
    tab.transact(async ({ kinds }) => {
      await kinds.task.modify(id, changes);
      await kinds.comment.create({ task: id });
    });
  const onServer = async (uuid: Uuid = id) => (await node.db.kinds.task.get(uuid))?.attributes;
  return { ...all, onServer, record, rejectNext, task: db.kinds.task };
};

export const retryAll = async <All>(db: Client<All>): Promise<void> => {
  for (const { id } of db.status().rejected) await db.retry(id);
  await db.sync();
};

/** Returns the number of writes in each rejected item. */
export const itemSizesOf = <All>(db: Client<All>): number[] => db.status().rejected.map(({ writes }) => writes.length);
