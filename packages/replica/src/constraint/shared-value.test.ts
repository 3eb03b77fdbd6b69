import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Storage, type Store } from "@concordat/storage";
import { expect, test } from "vitest";
import { createEntries, expectSound, testNode } from "../testing/test-topology.js";

/** A storage that counts the bytes written. */
const countedStorage = (): Storage & { writtenBytes: number } => {
  const inner = memoryStorage();
  const counted = (store: Store): Store => ({
    supports: store.supports,
    snapshot: () => store.snapshot(),
    getMany: (keys) => store.getMany(keys),
    close: () => store.close(),
    commit: (batch) => {
      for (const { value } of batch.operations) storage.writtenBytes += value?.length ?? 0;
      return store.commit(batch);
    },
  });
  const storage = {
    writtenBytes: 0,
    open: () => inner.open(),
    names: () => inner.names(),
    openStore: async (name: string) => counted(await inner.openStore(name)),
    makeCurrent: (name: string) => inner.makeCurrent(name),
    drop: (name: string) => inner.drop(name),
    close: () => inner.close(),
  };
  return storage;
};

test("updating an unrelated attribute does not rewrite the index row of a widely duplicated unique value", async () => {
  const storage = countedStorage();
  const node = await testNode("a", { storage });
  const uuids = await createEntries(node, 300);
  await node.replica.transact(async (tx) => {
    for (const uuid of uuids) await tx.modify(uuid, { status: "open" });
  });
  await node.replica.setSchema({ status: { unique: true } });
  storage.writtenBytes = 0;
  await node.replica.modify(uuids[0] as Uuid, { title: "another" });
  expect(storage.writtenBytes).toBeLessThan(5_000);
  await node.replica.modify(uuids[0] as Uuid, { status: "closed" });
  expect((await node.replica.conflicts()).conflicts).toMatchObject([{ losers: { length: 298 } }]);
  await expectSound([node]);
  await node.replica.close();
});
