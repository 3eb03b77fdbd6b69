import { sameBytes, type Uuid } from "@concordat/crdt";
import { faultyStorage, memoryStorage, type Storage, StorageError } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { checkBackup, restoreStorage } from "../index.js";
import { backupOf, inPieces, madeUpBackup, rowsOfBackup } from "../testing/backups.js";
import {
  closeAll,
  createEntries,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  [a, b] = (await topology(["a", "b"])) as [TestNode, TestNode];
  await createEntries(a, 300);
  await heal([a, b]);
});

afterEach(async () => {
  await expectSound([a, b]);
  await closeAll([a, b]);
});

test("a restore recovers the backed-up state under a new server UUID, and later changes are pulled from partners", async () => {
  const [gone] = (await a.replica.list()).entries;
  if (gone) await a.replica.delete(gone.uuid);
  const then = await a.replica.digest();
  const backup = await backupOf(a);
  const before = a.replica.serverUuid;
  const [late] = await createEntries(a, 2, "late");
  await heal([a, b]);

  const outcome = await a.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  expect(outcome).toMatchObject({ kind: "restored", entries: 299, discarded: 2, serverUuid: a.replica.serverUuid });
  expect(a.replica.serverUuid).not.toBe(before);
  expect(await a.replica.digest()).toEqual(then);
  await createEntries(a, 1, "after");
  await heal([a, b]);
  expect(await a.replica.get(late as NonNullable<typeof late>)).toBeDefined();
  await expectConverged([a, b]);
});

test("restoring an empty backup records the schema for which the indexes were built", async () => {
  const empty = await testNode("empty");
  const backup = await backupOf(empty);
  await empty.replica.setSchema({ name: { index: true } });

  expect(await empty.replica.restore({ backup: inPieces(backup) })).toMatchObject({ kind: "restored", entries: 0 });
  await empty.replica.create({ name: "first" });

  expect((await empty.replica.verify()).problems).toEqual([]);
  await closeAll([empty]);
});

test("a restore is aborted if it would discard changes", async () => {
  const backup = await backupOf(a);
  const [late] = await createEntries(a, 1, "late");
  const digest = await a.replica.digest();
  const { serverUuid } = a.replica;
  expect(await outcomeOf(a.replica.restore({ backup: inPieces(backup) }))).toEqual({
    kind: "would-discard",
    entries: 1,
    sample: [late],
  });
  expect(await a.replica.digest()).toEqual(digest);
  expect(a.replica.serverUuid).toBe(serverUuid);
  expect(await a.options.storage.names()).toHaveLength(1);
});

test("a restore detects concurrent writes, and passes the discarded writes to onDiscard", async () => {
  const lost: string[] = [];
  await restart(a, {
    onDiscard: async (entries) => {
      for await (const { attributes } of entries) lost.push(String(attributes.title));
    },
  });
  const backup = await backupOf(a);
  const writing = async function* () {
    for await (const piece of inPieces(backup, 4_096)) {
      yield piece;
      await createEntries(a, 1, "meanwhile");
    }
  };
  expect(await outcomeOf(a.replica.restore({ backup: writing() }))).toMatchObject({ kind: "would-discard" });
  const { liveEntries } = await a.replica.digest();
  expect(await a.replica.restore({ backup: writing(), discardLocalChanges: true })).toMatchObject({
    kind: "restored",
    discarded: lost.length,
  });
  expect(lost.length).toBeGreaterThan(liveEntries - 300);
  expect(await a.options.storage.names()).toHaveLength(2);
});

test("a restore requires confirmation to undo deletions that were purged after the backup, and calls onDiscard", async () => {
  const lost: { uuid: string; isDeletion: boolean }[] = [];
  await restart(a, {
    onDiscard: async (entries) => {
      for await (const { uuid, deletedAt } of entries) lost.push({ uuid, isDeletion: deletedAt !== undefined });
    },
  });
  const [gone] = (await createEntries(a, 1, "gone")) as [Uuid];
  const backup = await backupOf(a);
  await a.replica.delete(gone);
  a.clock.advance(8 * 86_400_000);
  await a.replica.purge();
  const outcome = await outcomeOf(a.replica.restore({ backup: inPieces(backup) }));
  expect(outcome).toEqual({ kind: "would-discard", entries: 1, sample: [gone] });
  expect((await a.replica.lookup(gone)).kind).toBe("absent");
  const restored = await a.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  expect(restored).toMatchObject({ kind: "restored", discarded: 1 });
  expect(lost).toEqual([{ uuid: gone, isDeletion: true }]);
});

test("restoring a corrupt backup leaves the database unchanged, regardless of where the corruption is", async () => {
  const backup = await backupOf(a);
  const digest = await a.replica.digest();
  const names = await a.options.storage.names();
  for (const at of [3, 40, 900, backup.length >> 1, backup.length - 20]) {
    const flipped = backup.slice();
    flipped[at] = (flipped[at] as number) ^ 1;
    for (const damaged of [flipped, backup.subarray(0, at)]) {
      await expect(a.replica.restore({ backup: inPieces(damaged) })).rejects.toMatchObject({ name: "ReplicaError" });
      expect(await a.options.storage.names()).toEqual(names);
    }
  }
  expect(await a.replica.digest()).toEqual(digest);
});

test("a forged backup is either rejected or restored to a valid database", async () => {
  const [uuid] = await createEntries(a, 1, "contested");
  await heal([a, b]);
  for (const { replica } of [a, b]) await replica.modify(uuid as Uuid, { title: replica.serverUuid });
  await heal([a, b]);
  await a.replica.delete((await createEntries(a, 1))[0] as Uuid);
  await heal([a, b]);
  const backup = await backupOf(a);
  const spaces = new Map(rowsOfBackup(backup).map(({ key }) => [key[0], key]));
  const damages = [
    (value: Uint8Array) => value.subarray(1),
    (value: Uint8Array) => value.subarray(0, -1),
    (value: Uint8Array) => value.map((byte) => byte ^ 0xff),
    () => new Uint8Array(),
  ];
  let refused = 0;
  for (const target of spaces.values()) {
    for (const damage of damages) {
      const made = madeUpBackup(backup, (row) =>
        sameBytes(row.key, target) ? { ...row, value: damage(row.value) } : row,
      );
      const storage = memoryStorage();
      const outcome = await restoreStorage({ storage, backup: made }).catch((error) => error);
      if (outcome.kind === "restored") continue;
      expect(outcome).toMatchObject({ name: "ReplicaError", code: "backup_damaged" });
      refused += 1;
    }
  }
  expect(refused).toBeGreaterThan(5);
});

test("only one restore runs at a time, and it can be cancelled", async () => {
  const backup = await backupOf(a);
  const cancelled = new AbortController();
  const first = a.replica.restore({
    backup: inPieces(backup, 4_096),
    signal: cancelled.signal,
    onProgress: () => cancelled.abort(),
  });
  expect(await outcomeOf(a.replica.restore({ backup: inPieces(backup) }))).toMatchObject({ kind: "refused" });
  await expect(first).rejects.toThrow();
  expect(await a.options.storage.names()).toHaveLength(1);
  expect(await a.replica.restore({ backup: inPieces(backup) })).toMatchObject({ kind: "restored" });
});

test.each([false, true])(
  "a power failure at any point of a restore leaves either the old or the new database (write applied: %s)",
  async (applied) => {
    const backup = await backupOf(a);
    const { sha256 } = await a.replica.digest();
    const met = new Set<"old" | "new">();
    for (let at = 0; ; at += 1) {
      const inner = memoryStorage();
      const whole = await testNode("whole", { storage: inner });
      await createEntries(whole, 1, "whole's own");
      const own = (await whole.replica.digest()).sha256;
      await whole.replica.close();
      let calls = 0;
      const storage = faultyStorage(inner, ({ operation }) => {
        if (operation === "get_many" || operation === "scan" || operation === "snapshot") return undefined;
        calls += 1;
        return calls > at ? { kind: "power_loss", applied } : undefined;
      });
      await restoreStorage({ storage, backup: inPieces(backup), discardLocalChanges: true }).catch(() => undefined);
      await storage.losePower();
      const after = await testNode("after", { storage: inner });
      const found = (await after.replica.digest()).sha256;
      await expectSound([after]);
      await after.replica.close();
      expect([own, sha256]).toContain(found);
      met.add(found === own ? "old" : "new");
      if (calls <= at) break;
    }
    expect(met.size).toBe(2);
  },
);

test("a restore does not delete an unreadable database in the target storage", async () => {
  const backup = await backupOf(a);
  const inner = memoryStorage();
  const damaged = new StorageError("store_corrupt", "its file is damaged");
  const storage: Storage = {
    open: () => inner.open(),
    openStore: async (name) => (name === "db-damaged" ? Promise.reject(damaged) : inner.openStore(name)),
    makeCurrent: (name) => inner.makeCurrent(name),
    drop: (name) => inner.drop(name),
    names: () => inner.names(),
    close: () => inner.close(),
  };
  await inner.open();
  await (await inner.openStore("db-damaged")).close();
  await inner.makeCurrent("db-damaged");
  await inner.close();
  const restored = { storage, backup: inPieces(backup), discardLocalChanges: true };
  expect(await restoreStorage(restored)).toMatchObject({ kind: "restored", entries: 300 });
  await inner.open();
  expect(await inner.names()).toContain("db-damaged");
  await inner.close();
});

test("restoreStorage restores into an empty or unreadable storage", async () => {
  const backup = await backupOf(a);
  const storage = memoryStorage();
  expect(await restoreStorage({ storage, backup: inPieces(backup) })).toMatchObject({ kind: "restored", entries: 300 });
  const copy = await testNode("copy", { storage });
  expect(await pullOnce(copy, b)).toMatchObject({ kind: "up-to-date" });
  await createEntries(copy, 1, "of the copy");
  await heal([a, b, copy]);
  await expectConverged([a, b, copy]);
  await copy.replica.close();

  const broken = memoryStorage();
  await broken.open();
  const store = await broken.openStore("db-broken");
  await store.commit({ operations: [{ key: new TextEncoder().encode("mformat"), value: new Uint8Array(8).fill(9) }] });
  await broken.makeCurrent("db-broken");
  await broken.close();
  expect(await outcomeOf(restoreStorage({ storage: broken, backup: inPieces(backup) }))).toMatchObject({
    kind: "unreadable",
  });
  expect(await restoreStorage({ storage: broken, backup: inPieces(backup), discardLocalChanges: true })).toMatchObject({
    kind: "restored",
  });
  for (const _ of [1, 2])
    await restoreStorage({ storage: broken, backup: inPieces(backup), discardLocalChanges: true });
  await broken.open();
  expect(await broken.names(), "what nobody could read is never dropped").toContain("db-broken");
  await broken.close();
  expect((await checkBackup(inPieces(backup))).totals.liveEntries).toBe(300);
});
