import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Operation, type Storage, StorageError, type Store } from "@concordat/storage";
import { expect, test } from "vitest";
import { combinedRowOf } from "../database/combined-rows.js";
import { conflictKey, SPACES } from "../database/key-space.js";
import { ROWS_DESCRIPTION } from "../database/meta.js";
import { openReplica } from "../index.js";
import { connect } from "../replication/in-process/connect.js";

const UUIDS = [1, 2, 3].map((digit) => `3f2b8c1e-9d4a-4e6f-8a7b-00000000000${digit}` as Uuid);

/** A storage that simulates a power failure at commit number `last`. */
const upTo = (inner: Storage, last: number): Storage => {
  let commits = 0;
  const limited = (store: Store): Store => ({
    supports: store.supports,
    snapshot: () => store.snapshot(),
    getMany: (keys) => store.getMany(keys),
    close: () => store.close(),
    commit: async (batch) => {
      commits += 1;
      if (commits > last) throw new StorageError("store_io", "the power is gone");
      await store.commit(batch);
    },
  });
  return {
    open: () => inner.open(),
    names: () => inner.names(),
    openStore: async (name) => limited(await inner.openStore(name)),
    makeCurrent: (name) => inner.makeCurrent(name),
    drop: (name) => inner.drop(name),
    close: () => inner.close(),
  };
};

/** Recreates the layout of older versions, which stored only a conflict row for each later creation. */
const asReleased = async (storage: Storage): Promise<void> => {
  const store = await storage.openStore((await storage.open()) as string);
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan(SPACES.together, { rowsMax: 100, bytesMax: 1 << 20 });
  await snapshot.close();
  const operations = rows.flatMap(({ key, value }): Operation[] => [
    { key, value: undefined },
    ...combinedRowOf(value).later.map((uuid) => ({ key: conflictKey(uuid), value: new Uint8Array(0) })),
  ]);
  await store.commit({ operations: [...operations, ROWS_DESCRIPTION.write(undefined)] });
  await storage.close();
};

test("an upgrade produces one complete entry per UUID, even if a power failure interrupts it at any point", async () => {
  const storage = memoryStorage();
  const [left, right] = [await openReplica({ storage }), await openReplica({ storage: memoryStorage() })];
  await left.create({});
  const first = connect(left, right);
  await right.waitFor(left.token());
  first.disconnect();
  for (const uuid of UUIDS) {
    await left.create({ left: 1 }, { uuid });
    await right.create({ right: 1 }, { uuid });
  }
  connect(left, right);
  await left.waitFor(right.token());
  await left.close();
  await right.close();
  let isCut = true;
  for (let last = 0; isCut; last += 1) {
    await asReleased(storage);
    const cut = await openReplica({ storage: upTo(storage, last) }).catch(() => undefined);
    isCut = (await cut?.verify())?.problems.length !== 0;
    await cut?.close().catch(() => undefined);
    const replica = await openReplica({ storage });
    for (const uuid of UUIDS) expect((await replica.get(uuid))?.attributes, `${last}`).toEqual({ left: 1, right: 1 });
    expect(await replica.count()).toBe(1 + UUIDS.length);
    expect((await replica.verify()).problems).toEqual([]);
    await replica.close();
  }
});
