// Reopens a database with a changed kind, and writes while the new index is being built.
import { memoryStorage, StorageError } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { openReplica, type Replica } from "../index.js";
import { internalsOf } from "../internal.js";

const USERS = 2_500;
const DUPLICATE = { status: "rejected", reason: { code: "unique_violation" } };

const start = async () => {
  const storage = memoryStorage();
  const disk: { error?: StorageError | undefined } = {};
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const commit = store.commit.bind(store);
    store.commit = (batch) => (disk.error ? Promise.reject(disk.error) : commit(batch));
    return store;
  };
  const events: string[] = [];
  const record = (event: string): void => void events.push(event);
  const open = async (rules: object) => {
    const kinds = { user: { email: { type: "string", ...rules }, team: { default: 1 } }, note: {} } as const;
    const db = await openReplica({ storage, kinds, log: { debug: record, info: record, warn: record, error: record } });
    onTestFinished(() => db.close());
    return db;
  };
  const earlier = await open({});
  await earlier.transact(async ({ kinds }) => {
    for (let at = 0; at < USERS; at += 1) await kinds.user.create({ email: `${at}@example.com` });
  });
  const { entries } = await earlier.kinds.user.query();
  await earlier.close();
  // The build reaches the last entry's value last.
  const duplicate = { email: String(entries.at(-1)?.attributes.email) };
  return { disk, duplicate, events, first: (entries[0] as (typeof entries)[number]).uuid, open };
};

test.each([{ unique: true }, { uniqueWith: ["team"] }])("%j holds for every write after opening", async (rules) => {
  const { duplicate, events, first, open } = await start();
  const db = await open(rules);
  const writes = [
    db.kinds.user.create(duplicate),
    db.kinds.user.modify(first, duplicate),
    db.create({ kind: "user", ...duplicate }),
    db.modify(first, duplicate),
    db.transact(({ kinds }) => kinds.user.create(duplicate)),
  ];
  const outcomes = Promise.allSettled(writes);
  const others = Promise.all([db.kinds.note.create({}), db.create({ kind: "note" }), db.get(first)]);
  expect(await Promise.race([...writes, others])).toHaveLength(3);
  expect(await outcomes).toMatchObject(writes.map(() => DUPLICATE));
  expect(events.filter((event) => event === "unique_index_awaited")).toHaveLength(1);
});

test("other indexes delay no write", async () => {
  const { duplicate, events, open } = await start();
  await (await open({ ordered: true })).kinds.user.create(duplicate);
  expect(events).not.toContain("unique_index_awaited");
});

test("closing rejects the waiting writes, and the next start waits again", async () => {
  const { duplicate, open } = await start();
  const db = await open({ unique: true });
  const [write] = await Promise.allSettled([db.kinds.user.create(duplicate), db.close()]);
  expect(write).toMatchObject({ reason: { code: "closed" } });
  await expect((await open({ unique: true })).kinds.user.create(duplicate)).rejects.toMatchObject(DUPLICATE.reason);
});

test.each([
  ["store_full", "not_indexed"],
  ["store_io", "store_io"],
] as const)("after %s in the build, writes fail with %s until the build recovers", async (cause, expected) => {
  const { disk, duplicate, open } = await start();
  const db = await open({ unique: true });
  const write = () => db.kinds.user.create(duplicate).catch(({ code }) => code);
  disk.error = new StorageError(cause, "The disk could not write.");
  expect([await write(), await write()]).toEqual([expected, expected]);
  disk.error = undefined;
  await expect.poll(write).toBe("unique_violation");
  expect(await db.kinds.user.count()).toBe(USERS);
});

test("a constraint holds as soon as a reloaded application has declared it", async () => {
  const { duplicate, open } = await start();
  const db = await open({});
  await internalsOf(db as unknown as Replica).redeclare({
    kinds: { user: { email: { type: "string", unique: true } } },
  });
  await expect(db.kinds.user.create(duplicate)).rejects.toMatchObject(DUPLICATE.reason);
});

test("moving an ancestor waits for a new composite key of its descendants", async () => {
  const storage = memoryStorage();
  const open = async (rules: object) => {
    const area = { type: "string" } as const;
    const kinds = {
      room: { area },
      shelf: { area, room: { reference: "room", belongs: true } },
      box: { area, shelf: { reference: "shelf", belongs: true }, label: { type: "integer", ...rules } },
    } as const;
    const db = await openReplica({ storage, kinds, area: "area" });
    onTestFinished(() => db.close());
    return db;
  };
  const earlier = await open({});
  await earlier.transact(async ({ kinds }) => {
    for (let label = 0; label < USERS; label += 1) await kinds.box.create({ area: "north", label });
  });
  const [last] = (await earlier.kinds.box.query({ reverse: true, limit: 1 })).entries;
  const room = await earlier.kinds.room.create({ area: "south" });
  await earlier.kinds.box.create({
    shelf: await earlier.kinds.shelf.create({ room }),
    label: Number(last?.attributes.label),
  });
  await earlier.close();
  const db = await open({ uniqueWith: ["area"] });
  await expect(db.kinds.room.modify(room, { area: "north" })).rejects.toMatchObject(DUPLICATE.reason);
});
