import { setImmediate } from "node:timers/promises";
import { copyBatch, memoryStorage, type Storage } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import {
  closeAll,
  createEntries,
  expectConverged,
  expectSound,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

let a: TestNode;
let b: TestNode;
let storage: Storage;

/** Makes commits visible only after a delay, as on a real disk. */
const slowStorage = (): Storage => {
  const slow = memoryStorage();
  const openStore = slow.openStore.bind(slow);
  slow.openStore = async (name) => {
    const store = await openStore(name);
    const commit = store.commit.bind(store);
    store.commit = async (batch) => {
      const copy = copyBatch(batch);
      await setImmediate();
      return commit(copy);
    };
    return store;
  };
  return slow;
};

beforeEach(async () => {
  storage = slowStorage();
  a = await testNode("a", { storage });
  b = await testNode("b");
  await refreshFrom(b, a);
});

afterEach(async () => {
  await expectSound([a, b]);
  await closeAll([a, b]);
});

const content = async ({ replica }: TestNode) => ({
  server: replica.serverUuid,
  ruv: replica.ruv(),
  digest: await replica.digest(),
  totals: replica.status().totals,
});

test("compaction keeps the node's data, identity and replication positions", async () => {
  const [first] = await createEntries(a, 300);
  await a.replica.delete(first as never);
  await createEntries(b, 5, "b's");
  await pullOnce(a, b);
  await pullOnce(b, a);
  const before = await content(a);
  const feed = a.replica.changes();
  const { position } = feed;

  expect(await a.replica.compact()).toMatchObject({ kind: "compacted", entries: 305, unreadable: [] });
  expect(await content(a)).toEqual(before);
  expect(await storage.names()).toHaveLength(1);
  expect(await pullOnce(a, b)).toEqual({ kind: "up-to-date" });
  expect(await pullOnce(b, a)).toEqual({ kind: "up-to-date" });

  const [later] = await createEntries(a, 1, "later");
  expect(await pullOnce(b, a)).toEqual({ kind: "applied", entries: 1 });
  for (const changes of [feed, a.replica.changes({ after: position })])
    expect((await changes[Symbol.asyncIterator]().next()).value).toMatchObject({ kind: "put", entry: { uuid: later } });
  await restart(a);
  await expectConverged([a, b]);
});

test("writes, deletions and reads continue during compaction, and none is lost", async () => {
  const uuids = await createEntries(a, 3_000);
  let isOver = false;
  let writes = 0;
  const writing = (async () => {
    while (!isOver) {
      const uuid = uuids[(writes * 7) % uuids.length] as never;
      if (writes % 3 === 0) await createEntries(a, 1, `new ${writes}`);
      else if (writes % 3 === 1 && (await a.replica.get(uuid))) await a.replica.modify(uuid, { tags: { add: ["x"] } });
      else if (await a.replica.get(uuid)) await a.replica.delete(uuid);
      await a.replica.list({ limit: 5 });
      writes += 1;
    }
  })();
  await a.replica.compact({ onProgress: () => undefined });
  const during = writes;
  isOver = true;
  await writing;
  expect(during).toBeGreaterThan(0);
  await expectSound([a]);
  await pullOnce(b, a);
  await expectConverged([a, b]);
});

test("reads that started before a compaction finished are retried on the compacted database", async () => {
  await createEntries(a, 500);
  const digest = await a.replica.digest();
  const reads: Promise<unknown>[] = [];
  await a.replica.compact({ onProgress: () => reads.push(a.replica.digest()) });
  expect(reads.length).toBeGreaterThan(0);
  for (const read of await Promise.all(reads)) expect(read).toEqual(digest);
});

test("a failed compaction changes nothing, and leaves no copy behind", async () => {
  await createEntries(a, 50);
  const before = await content(a);
  const cancelled = new AbortController();
  const outcome = a.replica.compact({
    onProgress: () => cancelled.abort(new Error("enough")),
    signal: cancelled.signal,
  });
  await expect(outcome).rejects.toThrow();
  expect(await storage.names()).toHaveLength(1);
  expect(await content(a)).toEqual(before);
});

test("compaction fails if the schema changes while it is running", async () => {
  await createEntries(a, 50);
  let changed: Promise<void> | undefined;
  const outcome = await outcomeOf(
    a.replica.compact({
      onProgress: () => {
        changed ??= a.replica.setSchema({ ...a.replica.schema, text: { type: "string", ordered: true } });
      },
    }),
  );
  await changed;
  expect(outcome).toMatchObject({ kind: "refused" });
  expect(await storage.names()).toHaveLength(1);
  expect(await a.replica.compact()).toMatchObject({ kind: "compacted" });
});
