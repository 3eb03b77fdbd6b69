import { memoryStorage, type Storage, StorageError } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { ROWS_DESCRIPTION } from "../database/meta.js";
import { fillingDisk } from "../testing/filling-disk.js";
import { restart, testNode } from "../testing/test-topology.js";

const FORMER = { colour: { index: true } };
const NEXT = { size: { merge: "counter" } } as const;

/** A storage that can reject the commit with which an index build starts, while it accepts other commits. */
const failingStorage = (): Storage & { rejectsBuild: boolean } => {
  const storage = Object.assign(memoryStorage(), { rejectsBuild: false });
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const commit = store.commit.bind(store);
    store.commit = (batch) => {
      const startsBuild = String(batch.operations[0]?.key) === String(ROWS_DESCRIPTION.write(undefined).key);
      return storage.rejectsBuild && startsBuild
        ? Promise.reject(new StorageError("store_full", "Full."))
        : commit(batch);
    };
    return store;
  };
  return storage;
};

test.for([
  { change: "setSchema", revert: "setSchema" },
  { change: "setSchema", revert: "restart" },
  { change: "restart", revert: "setSchema" },
  { change: "restart", revert: "restart" },
])("a former index has the writes since a failed build ($change, then $revert)", async ({ change, revert }) => {
  const storage = failingStorage();
  const node = await testNode("a", { storage, attributes: FORMER });
  onTestFinished(() => node.replica.close());
  const repainted = await node.replica.create({ colour: "red" });

  storage.rejectsBuild = true;
  if (change === "restart") await restart(node, { attributes: NEXT });
  else await expect(node.replica.setSchema(NEXT)).rejects.toMatchObject({ code: "store_full" });
  await node.replica.modify(repainted, { colour: "blue" });
  const created = await node.replica.create({ colour: "red" });
  storage.rejectsBuild = false;
  await (revert === "restart" ? restart(node) : node.replica.setSchema(FORMER));

  const { entries } = await node.replica.query({ where: { colour: "red" } });
  expect(entries.map(({ uuid }) => uuid)).toEqual([created]);
  expect((await node.replica.verify()).problems).toEqual([]);
});

test("an index is built later if the commit that starts an online change fails", async () => {
  const storage = fillingDisk();
  const node = await testNode("a", { storage, attributes: {} });
  onTestFinished(() => node.replica.close());
  const uuid = await node.replica.create({ colour: "red" });

  storage.commitsLeft = 0;
  await expect(node.replica.setSchema(FORMER)).rejects.toMatchObject({ code: "store_full" });
  storage.commitsLeft = Number.POSITIVE_INFINITY;

  await vi.waitFor(async () => {
    node.clock.advance(60_000);
    expect(await node.replica.query({ where: { colour: "red" } })).toMatchObject({ entries: [{ uuid }] });
  });
});
