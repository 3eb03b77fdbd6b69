import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Snapshot } from "@concordat/storage";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { REMOVE } from "../api/removal.js";
import { SPACES } from "../database/key-space.js";
import { Mutex } from "../runtime/mutex.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { closeAll, createEntries, heal, refreshFrom, testNode } from "../testing/test-topology.js";
import { LossCandidates } from "./loss-candidates.js";

const DAY_MS = 86_400_000;

/** Returns a storage that counts the rows of entries and of the change feed that are read. */
const countingStorage = () => {
  const storage = Object.assign(memoryStorage(), { rows: 0 });
  const count = (keys: readonly Uint8Array[]) => {
    storage.rows += keys.filter(([space]) => space === SPACES.entry.byte || space === SPACES.feed.byte).length;
  };
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const [getMany, open] = [store.getMany.bind(store), store.snapshot.bind(store)];
    const counted =
      (read: Snapshot["getMany"]): Snapshot["getMany"] =>
      (keys) => {
        count(keys);
        return read(keys);
      };
    store.getMany = counted(getMany);
    store.snapshot = async () => {
      const snapshot = await open();
      return {
        getMany: counted((keys) => snapshot.getMany(keys)),
        scan: async (range, limits) => {
          const page = await snapshot.scan(range, limits);
          count(page.rows.map(({ key }) => key));
          return page;
        },
        close: () => snapshot.close(),
      };
    };
    return store;
  };
  return storage;
};

/** Starts two nodes with `size` entries. Each test then replaces the first node's database with the earlier state. */
const open = async (how: "restore" | "refresh", size: number) => {
  const [storage, discarded] = [countingStorage(), [] as Uuid[]];
  const onDiscard = async (entries: AsyncIterable<{ uuid: Uuid }>) => {
    for await (const { uuid } of entries) discarded.push(uuid);
  };
  const chunk = { entriesMax: 512, bytesMax: 1 << 18 };
  const [a, b] = [await testNode("a", { storage, onDiscard, chunk }), await testNode("b", { chunk })];
  onTestFinished(() => closeAll([a, b]));
  await refreshFrom(b, a);
  const uuids = await createEntries(a, size);
  await heal([a, b]);
  const backup = await backupOf(a);
  const replace = (discardLocalChanges: boolean) =>
    how === "restore"
      ? a.replica.restore({ backup: inPieces(backup, 1 << 16), discardLocalChanges })
      : refreshFrom(a, b, { discardLocalChanges });
  const purge = () => {
    for (const { clock } of [a, b]) clock.advance(20 * DAY_MS);
    return a.replica.purge();
  };
  return { a, discarded, purge, replace, storage, uuids: uuids as [Uuid, Uuid, Uuid] };
};

/** Counts the rows that `work` reads in total, and the most rows that it reads while it holds a write lock. */
const countReads = async (storage: { rows: number }, work: () => Promise<unknown>) => {
  const { run } = Mutex.prototype;
  let locked = 0;
  const spy = vi.spyOn(Mutex.prototype, "run").mockImplementation(function (this: Mutex, task) {
    return run.call(this, async () => {
      const before = storage.rows;
      const result = await task();
      locked = Math.max(locked, storage.rows - before);
      return result;
    });
  });
  storage.rows = 0;
  await work().finally(() => spy.mockRestore());
  return { locked, total: storage.rows };
};

/** Runs `write` once, after the scan for discarded changes has ended, and before the write lock is taken. */
const afterScan = (write: () => Promise<unknown>) => {
  const { run } = Mutex.prototype;
  const scanned = vi.spyOn(LossCandidates.prototype, "add");
  const locking = vi.spyOn(Mutex.prototype, "run").mockImplementation(async function (this: Mutex, task) {
    if (scanned.mock.calls.length > 0) {
      locking.mockRestore();
      await write();
    }
    return run.call(this, task);
  });
  onTestFinished(() => {
    for (const spy of [scanned, locking]) spy.mockRestore();
  });
};

describe.each(["restore", "refresh"] as const)("a %s", (how) => {
  it("reads in proportion to the data, and only the discarded entries under the write lock", async () => {
    const reads = [];
    for (const size of [200, 2_000]) {
      const { a, discarded, purge, replace, storage, uuids } = await open(how, size);
      await a.replica.delete(uuids[0]);
      await purge();
      await a.replica.modify(uuids[1], { title: "changed" });
      reads.push(await countReads(storage, () => replace(true)));
      expect(discarded.sort()).toEqual(uuids.slice(0, 2).sort());
    }
    const [small, large] = reads;
    expect(large?.locked).toBe(small?.locked);
    expect(large?.total).toBeLessThanOrEqual(10 * (small?.total ?? 0));
  });

  it.each([false, true])("reports the writes that arrive after its scan (purged: %s)", async (isPurged) => {
    const { a, discarded, purge, replace, uuids } = await open(how, 3);
    const expected = [...uuids];
    await a.replica.modify(uuids[0], { title: "early" });
    afterScan(async () => {
      await a.replica.modify(uuids[0], { title: "late" });
      await a.replica.modify(uuids[1], { title: REMOVE });
      await a.replica.delete(uuids[2]);
      expected.push(await a.replica.create({}));
      if (isPurged) expect(await purge()).toMatchObject({ entries: 1 });
    });
    await replace(true);
    expect(new Set(discarded)).toEqual(new Set(expected));
    expect(expected).toHaveLength(4);
  });
});

it("a refresh keeps a write that arrives after its scan", async () => {
  const { a, discarded, replace, uuids } = await open("refresh", 3);
  await a.replica.modify(uuids[0], { title: "early" });
  afterScan(() => a.replica.modify(uuids[1], { title: "late" }));
  expect(await replace(false)).toMatchObject({ kind: "refreshed", discarded: 0 });
  expect([(await a.replica.get(uuids[1]))?.attributes, discarded]).toEqual([{ title: "late" }, []]);
});
