import { type EntryState, type ServerUuid, type Uuid, writtenRegister } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { memoryStorage, type Storage, type Store } from "@concordat/storage";
import { expect, test } from "vitest";
import type { Database } from "../database/database.js";
import { systemHash } from "../runtime/system-ports.js";
import { createEntries, expectSound, testNode } from "../testing/test-topology.js";
import { constraintsOf } from "./constraints.js";
import { masksOf } from "./mask.js";
import { holdersRow } from "./unique-index.js";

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

test("the holder of a duplicated unique value is computed only once, regardless of the number of duplicates", async () => {
  const changeId = { ts: 1, server: "33333333-3333-4333-8333-333333333333" as ServerUuid };
  const uuids = Array.from({ length: 50 }, (_, n) => `44444444-4444-4444-8444-4444444444${10 + n}` as Uuid);
  const register = writtenRegister(undefined, changeId, encodeValue("open"));
  const states = uuids.map(
    (uuid): EntryState => ({
      kind: "live",
      uuid,
      createdAt: changeId,
      conflictOf: undefined,
      attributes: new Map([["status", { register }]]),
    }),
  );
  const row = holdersRow(new Map(uuids.map((uuid) => [uuid, { uuid, changeId }])));
  let settled = 0;
  const constraints = {
    ...constraintsOf({ status: { unique: true } }, "earliest"),
    get uniquePolicy() {
      settled += 1;
      return "earliest" as const;
    },
  };
  const source = { getMany: async (keys: readonly Uint8Array[]) => keys.map(() => row) };
  const masks = await masksOf({ index: { constraints, createHash: systemHash } } as Database, source, states);
  expect(masks.map(({ size }) => size)).toEqual([0, ...Array(49).fill(1)]);
  expect(settled).toBe(1);
});
