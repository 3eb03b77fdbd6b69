// Without history, `undelete` searches the tombstones for children. Other writes must not wait for that search.
import type { Kinds, Uuid } from "@concordat/replica";
import { memoryStorage, type Storage } from "@concordat/storage";
import { expect, it } from "vitest";
import { openApi } from "../testing/api-under-test.js";

const kinds: Kinds = { order: {}, line: { order: { reference: "order", belongs: "cascade" } } };
const TOMBSTONES = 2_000;
/** Only the search reads this many rows at once. */
const PAGE_KEYS_MIN = 50;

/** Opens an API with many tombstones. Its storage calls `observer.onRead` before each point read. */
const openWithTombstones = async () => {
  const observer: { onRead?: ((keys: number) => Promise<void> | void) | undefined } = {};
  const storage = memoryStorage();
  const open = storage.openStore.bind(storage);
  const observedOpen: Storage["openStore"] = async (...parameters) => {
    const store = await open(...parameters);
    const getMany = store.getMany.bind(store);
    store.getMany = async (keys) => {
      await observer.onRead?.(keys.length);
      return getMany(keys);
    };
    return store;
  };
  const { replica, send } = await openApi({ kinds, storage: Object.assign(storage, { openStore: observedOpen }) });
  const createOrder = (lines: number): Promise<Uuid> =>
    replica
      .transact(async (transaction) => {
        const order = await transaction.create({ kind: "order" });
        for (let count = 0; count < lines; count += 1) await transaction.create({ kind: "line", order });
        return order;
      })
      .then(({ result }) => result);
  await replica.delete(await createOrder(TOMBSTONES));
  const order = await createOrder(3);
  await replica.delete(order);
  const restore = async () =>
    (await send("POST", "/v1/transactions", { operations: [{ op: "undelete", uuid: order }] })).status;
  return { observer, order, replica, restore };
};

it("lets another write commit before each page of tombstones is read", async () => {
  const { observer, replica, restore } = await openWithTombstones();
  let searched = 0;
  observer.onRead = async (keys) => {
    if (keys < PAGE_KEYS_MIN) return;
    // This write would never finish if the search held the write lock.
    await replica.create({ kind: "order" });
    searched += keys;
  };
  expect(await restore()).toBe(200);
  expect(Math.round(searched / TOMBSTONES)).toBe(1);
  observer.onRead = undefined;
  expect((await replica.list()).entries.filter(({ attributes }) => attributes.kind === "line")).toHaveLength(3);
});

it("finds the children of a deletion that commits during the search", async () => {
  const { observer, order, replica, restore } = await openWithTombstones();
  observer.onRead = async (keys) => {
    if (keys < PAGE_KEYS_MIN) return;
    observer.onRead = undefined;
    await restore();
    await replica.create({ kind: "line", order });
    await replica.delete(order);
  };
  expect(await restore()).toBe(200);
  expect(await replica.count()).toBe(5);
});
