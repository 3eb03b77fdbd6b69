import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { type Kinds, openReplica, type Replica, type ReplicaStatus } from "../index.js";

const ORDERS = 2_500;
const PLAIN = { order: { shop: { type: "string" } } } as const;

/** Opens a replica with orders again, and records its log and its progress at each commit. */
const reopenWith = async (kinds: Kinds) => {
  const storage = memoryStorage();
  const first = await openReplica({ storage, kinds: PLAIN });
  await first.transact(async (tx) => {
    for (let count = 0; count < ORDERS; count += 1) await tx.kinds.order.create({ shop: "north" });
  });
  await first.close();

  let replica: Replica | undefined;
  const seen: ReplicaStatus["indexBuild"][] = [];
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const commit = store.commit.bind(store);
    store.commit = (batch) => {
      seen.push(replica?.status().indexBuild);
      return commit(batch);
    };
    return store;
  };
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  replica = (await openReplica({ storage, kinds, log })) as Replica;
  onTestFinished(() => replica.close());
  const events = () =>
    log.info.mock.calls.flatMap(([event, , fields]) => (event.startsWith("index_build") ? { event, ...fields } : []));
  return { replica, seen, events };
};

test("an online build is logged, and shows its progress in the status until it is complete", async () => {
  const { replica, seen, events } = await reopenWith({ order: { shop: { type: "string", index: true } } });
  await expect.poll(events, { timeout: 20_000 }).toMatchObject([
    { event: "index_build_started", mode: "online" },
    { event: "index_build_finished", entries: ORDERS },
  ]);
  const midway = seen.find((progress) => progress !== undefined && progress.entries > 0);
  expect(midway?.entries).toBeLessThan(ORDERS);
  expect(midway?.entriesEstimate).toBe(ORDERS);
  expect(replica.status().indexBuild).toBeUndefined();
});

test("a start with the same schema reports no build, and a blocking build is reported", async () => {
  const { replica, seen, events } = await reopenWith(PLAIN);
  expect(events()).toEqual([]);
  await replica.setSchema({ code: { unique: true } });
  expect(events()).toMatchObject([
    { event: "index_build_started", mode: "blocking" },
    { event: "index_build_finished", entries: ORDERS },
  ]);
  expect(seen).toContainEqual({ entries: ORDERS, entriesEstimate: ORDERS });
  expect(replica.status().indexBuild).toBeUndefined();
});
