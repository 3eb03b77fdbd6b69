import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Snapshot, type Storage, type Store } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import type { Conflict, Schema } from "../index.js";
import { restart, type TestNode, testNode } from "../testing/test-topology.js";

const attributes: Schema = { parent: { reference: true }, members: { merge: "set", reference: true } };

/** A storage that counts how many rows are read from it. */
const countedStorage = (): Storage & { readRows: number } => {
  const inner = memoryStorage();
  const countedSnapshot = (snapshot: Snapshot): Snapshot => ({
    getMany: (keys) => {
      storage.readRows += keys.length;
      return snapshot.getMany(keys);
    },
    scan: async (range, limits) => {
      const page = await snapshot.scan(range, limits);
      storage.readRows += page.rows.length;
      return page;
    },
    close: () => snapshot.close(),
  });
  const counted = (store: Store): Store => ({
    supports: store.supports,
    snapshot: async () => countedSnapshot(await store.snapshot()),
    getMany: (keys) => store.getMany(keys),
    close: () => store.close(),
    commit: (batch) => store.commit(batch),
  });
  const storage = {
    readRows: 0,
    open: () => inner.open(),
    names: () => inner.names(),
    openStore: async (name: string) => counted(await inner.openStore(name)),
    makeCurrent: (name: string) => inner.makeCurrent(name),
    drop: (name: string) => inner.drop(name),
    close: () => inner.close(),
  };
  return storage;
};

let storage: ReturnType<typeof countedStorage>;
let node: TestNode;

beforeEach(async () => {
  storage = countedStorage();
  node = await testNode("a", { storage, attributes });
});

afterEach(async () => {
  expect((await node.replica.verify()).problems).toEqual([]);
  await node.replica.close();
});

const allConflicts = async (limit: number): Promise<Conflict[]> => {
  const all: Conflict[] = [];
  let after: string | undefined;
  do {
    const page = await node.replica.conflicts({ limit, ...(after && { after }) });
    all.push(...page.conflicts);
    after = page.next;
  } while (after);
  return all;
};

test("listing conflicts does not read valid references, however many there are", async () => {
  const { replica } = node;
  const parent = await replica.create({ title: "parent" });
  await replica.transact(async (tx) => {
    for (let number = 0; number < 1_000; number += 1) await tx.create({ number, parent });
  });
  expect(await allConflicts(100)).toEqual([]);
  storage.readRows = 0;
  expect(await allConflicts(100)).toEqual([]);
  await replica.create({ title: "one more", parent });
  expect(await allConflicts(100)).toEqual([]);
  expect(storage.readRows).toBeLessThan(50);
  await replica.delete(parent);
  expect(await allConflicts(100)).toHaveLength(1_001);
});

test("the cached list of dangling references equals the result of a full scan", async () => {
  const random = seededRandom(7);
  const draw = <T>(some: readonly T[]): T => some[Math.floor(random.fraction() * some.length)] as T;
  const uuids = Array.from({ length: 60 }, (_, n) => `44444444-4444-4444-8444-4444444444${10 + n}` as Uuid);
  let most = 0;
  for (let step = 1; step <= 200; step += 1) {
    const uuid = draw(uuids);
    const isDeletion = random.fraction() < 0.2;
    const attributes = draw([{}, { parent: draw(uuids) }, { members: [draw(uuids), draw(uuids)] }]);
    const written = node.replica.transact<unknown>((tx) => (isDeletion ? tx.delete(uuid) : tx.put(uuid, attributes)));
    // Writes to deleted entries are rejected.
    await written.catch(({ code }) => expect(code).toMatch(/^entry_(deleted|not_found)$/));
    if (step % 3 > 0) continue;
    const listed = await allConflicts(draw([2, 100]));
    most = Math.max(most, listed.length);
    if (step % 12 > 0) continue;
    await restart(node);
    expect(listed).toEqual(await allConflicts(100));
  }
  expect(most).toBeGreaterThan(5);
});

/** Creates entries that each refer to a parent of their own, so that a scan has to check every reference. */
const createFamilies = async (count: number): Promise<Uuid[]> => {
  const children: Uuid[] = [];
  await node.replica.transact(async (tx) => {
    for (let number = 0; number < count; number += 1) children.push(await tx.create({ parent: await tx.create({}) }));
  });
  return children;
};

const countReadRows = async (work: () => Promise<unknown>): Promise<number> => {
  storage.readRows = 0;
  await work();
  return storage.readRows;
};

test("listings that run together share one scan", async () => {
  await createFamilies(500);
  const together = await countReadRows(() => Promise.all([allConflicts(100), allConflicts(100), allConflicts(100)]));
  await restart(node);
  expect(together).toBeLessThan(1.2 * (await countReadRows(() => allConflicts(100))));
});

test("a listing follows the feed after any number of changes to a few entries", { timeout: 120_000 }, async () => {
  const children = await createFamilies(2_000);
  await allConflicts(100);
  for (let round = 0; round < 101; round += 1)
    await node.replica.transact(async (tx) => {
      for (const child of children.slice(0, 100)) await tx.modify(child, { round });
    });
  expect(await countReadRows(() => allConflicts(100))).toBeLessThan(1_000);
});
