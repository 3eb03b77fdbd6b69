import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Operation, type Storage, type Store } from "@concordat/storage";
import { expect, it } from "vitest";
import type { Entry } from "../api/entry.js";
import { openReplica } from "../open-replica.js";
import { connect } from "../replication/in-process/connect.js";
import { withLimits } from "../testing/with-limits.js";
import { entryRowReader } from "./entry-rows.js";

/** A storage that keeps a readable copy of the entries alongside its rows. */
const storageWithTable = (): Storage & { readonly table: Map<string, Entry> } => {
  const [inner, table] = [memoryStorage(), new Map<string, Entry>()];
  const followed = async (store: Store): Promise<Store> => {
    const read = await entryRowReader(store);
    return {
      supports: store.supports,
      snapshot: () => store.snapshot(),
      getMany: (keys) => store.getMany(keys),
      close: () => store.close(),
      commit: async (batch) => {
        for (const { uuid, entry } of read(batch.operations)) {
          if (entry) table.set(uuid, entry);
          else table.delete(uuid);
        }
        await store.commit(batch);
      },
    };
  };
  return { ...bound(inner), openStore: async (name) => followed(await inner.openStore(name)), table };
};

const bound = (storage: Storage): Storage => ({
  open: () => storage.open(),
  names: () => storage.names(),
  openStore: (name) => storage.openStore(name),
  makeCurrent: (name) => storage.makeCurrent(name),
  drop: (name) => storage.drop(name),
  close: () => storage.close(),
});

it("entryRowReader reports one entry for a UUID that several nodes created", async () => {
  const storage = storageWithTable();
  const attributes = { owner: { reference: true } } as const;
  const [left, right] = [
    await openReplica({ storage, attributes }),
    await openReplica({ storage: memoryStorage(), attributes }),
  ];
  await left.create({ title: "first" });
  connect(left, right).disconnect();
  const connection = connect(left, right);
  await right.waitFor(left.token());
  connection.disconnect();
  const uuid = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b" as Uuid;
  await left.create({ title: "of left", note: "kept" }, { uuid });
  await right.create({ title: "of right", place: "there" }, { uuid });
  connect(left, right);
  const expectEqual = async (): Promise<void> => {
    await left.waitFor(right.token());
    const shown = new Map<string, Entry>();
    for await (const entry of left.entries()) shown.set(entry.uuid, entry);
    expect(storage.table).toEqual(shown);
  };
  await expectEqual();
  expect(storage.table.size).toBe(2);
  await left.modify(uuid, { title: "changed" });
  await expectEqual();
  const target = await right.create({ title: "target" });
  await left.modify(uuid, { owner: target });
  await expectEqual();
  await right.delete(target);
  await left.waitFor(right.token());
  // Deleting the target moves the referring entry to the end of the feed. The mirrored row includes the hidden
  // reference.
  expect(storage.table.get(uuid)?.attributes).toEqual({
    title: "changed",
    note: "kept",
    owner: target,
    place: "there",
  });
  await right.waitFor(left.token());
  await right.delete(uuid);
  await expectEqual();
  expect(storage.table.size).toBe(1);
  await left.close();
  await right.close();
});

it("entryRowReader returns the same entries as the replica, regardless of which server wrote them", async () => {
  const storage = memoryStorage();
  const attributes = { tags: { merge: "set" }, hits: { merge: "counter" } } as const;
  const [left, right] = [
    await openReplica({ storage, attributes }),
    await openReplica({ storage: memoryStorage(), attributes }),
  ];
  const kept = await left.create({ title: "left", tags: ["a", "b"], hits: 1 });
  const gone = await left.create({ title: "gone" });
  const connection = connect(left, right);
  await right.waitFor(left.token());
  await right.modify(kept, { title: "right", tags: { remove: ["a"] }, hits: { increment: 4 } });
  const far = await right.create({ title: "far" });
  await right.delete(gone);
  await left.waitFor(right.token());
  connection.disconnect();
  const shown = new Map<string, Entry | undefined>([[gone, undefined]]);
  for await (const entry of left.entries()) shown.set(entry.uuid, entry);
  await left.close();
  await right.close();

  const store = await storage.openStore((await storage.open()) as string);
  const read = await entryRowReader(store);
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 1e6, bytesMax: 1e9 });
  expect(new Map(read(rows).map(({ uuid, entry }) => [uuid, entry]))).toEqual(shown);
  expect([...shown.keys()]).toContain(far);
  const removal = rows.map(({ key }): Operation => ({ key, value: undefined }));
  expect(read(removal).every(({ entry }) => entry === undefined)).toBe(true);
  await storage.close();
});

it.each(["restore", "compaction"])("entryRowReader follows a %s that takes several commits", async (copy) => {
  const storage = storageWithTable();
  const attributes = { sold: { merge: "counter" } } as const;
  const left = await openReplica({ storage, attributes });
  const right = await openReplica({ storage: memoryStorage(), attributes });
  const uuid = await left.create({ title: "Tea", sold: 2 });
  const connection = connect(left, right);
  await right.waitFor(left.token());
  await right.modify(uuid, { sold: { increment: 3 } });
  await left.waitFor(right.token());
  connection.disconnect();

  storage.table.clear();
  const { kind } = await withLimits({ pageRowsMax: 2, restoredRowsMax: 1 }, async () =>
    copy === "restore" ? left.restore({ backup: right.backup(), discardLocalChanges: true }) : left.compact(),
  );
  expect(kind).toBe(copy === "restore" ? "restored" : "compacted");
  expect(storage.table.get(uuid)?.attributes).toEqual({ title: "Tea", sold: 5 });
  expect(storage.table.get(uuid)?.modifiedAt.ts).toBe((await left.get(uuid))?.modifiedAt.ts);
  await Promise.all([left.close(), right.close()]);
});
