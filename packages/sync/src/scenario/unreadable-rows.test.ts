// Tests that a stored value which the device can no longer read costs only that value.
import { openClient } from "@concordat/client";
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";

/** Fills a device with every type of row, including two sales whose response was lost and one that was never sent. */
const busyDevice = async () => {
  const all = await photoWorld();
  const { comment, comments, db, device, id, task } = all;
  const sell = (title: string) =>
    db.transact(async ({ kinds }) => {
      await kinds.task.modify(task, { votes: { increment: 1 } });
      await kinds.project.create({ area: "north", name: title });
    });
  const cached = await comments.create({ task, photo: storedFile("cached") });
  await db.kinds.project.create({ area: "west", name: "rejected" });
  await sell("confirmed");
  await comment.putFile(id, "photo", jpeg("confirmed"));
  await db.sync();
  await comment.getFile(cached, "photo");
  for (const title of ["unanswered 1", "unanswered 2"]) await sell(title);
  device.failNextWrite("lose-response");
  await db.sync().catch(() => undefined);
  await sell("unsent");
  await comment.putFile(id, "photo", jpeg("unsent"));
  await db.close();
  /** Loses the first value that matches, in the way in which the storage reports a lost value. */
  const lose = async (prefix: string, isVictim: (key: string, text: string) => boolean): Promise<void> => {
    const store = await device.openStore(prefix);
    const [key] =
      [...(await store.read())].find(([name, value]) => isVictim(name, Buffer.from(value).toString())) ?? [];
    expect(key).toBeDefined();
    await store.write(new Map([[key as string, ""]]), { key: "", value: undefined });
  };
  return { ...all, cached, lose };
};

test.for([
  ["~", "Depot", [], 4, "unsent"],
  ["cache", "", [], 4, "unsent"],
  ["garbage/", "", [], 4, "unsent"],
  ["revision", "", [], 4, "unsent"],
  ["uploaded/", "", [], 4, "unsent"],
  ["outbox/", '"confirmed":', [], 4, "unsent"],
  ["outbox/", "unanswered 1", ["write_lost"], 4, "unsent"],
  ["outbox/", "unanswered 2", ["write_lost"], 4, "unsent"],
  ["outbox/", "unsent", ["write_lost"], 3, "unsent"],
  ["upload/", "", ["write_lost"], 4, "confirmed"],
  ["rejected/", "", ["write_lost"], 4, "unsent"],
  ["head", "", ["outcome_unknown", "outcome_unknown"], 4, "unsent"],
] as const)("a lost row %s %s costs nothing else", async ([prefix, text, codes, sales, photo]) => {
  const { device, lose, node, onNode, task, world } = await busyDevice();
  await lose("concordat", (key, value) => key.startsWith(prefix) && value.includes(text));
  // Unlike the first node, another node recognizes a transaction only by its receipt.
  device.node = await world.addNode();
  const [db] = await Promise.all([device.open(), device.open()]);
  await db.sync();
  await world.meet();
  const reported = db.status().rejected.flatMap(({ code }) => (code === "area_not_writable" ? [] : code));
  expect([reported, db.status().unsent, await onNode()]).toEqual([codes, 0, photo]);
  for (const { kinds } of [db, node.db])
    expect([(await kinds.task.get(task))?.attributes.votes, await kinds.project.count()]).toEqual([sales, sales]);
  for (const { id } of db.status().rejected) await db.discard(id);
  await db.close({ erase: true });
});

test.for([
  ["cached", [], "unsent"],
  ["unsent", ["file_lost"], "confirmed"],
  ["index", [], "unsent"],
] as const)("a lost file row (%s) costs nothing else", async ([victim, codes, photo]) => {
  const { cached, device, lose, onNode } = await busyDevice();
  await lose("concordat files", (key, text) => key === victim || text === victim);
  const db = await device.open();
  await db.sync();
  const [, ...rejected] = db.status().rejected;
  expect([rejected.map(({ code }) => code), await onNode()]).toEqual([codes, photo]);
  expect(await (await db.kinds.comment.getFile(cached, "photo"))?.text()).toBe("cached");
  await db.close({ erase: true, discardUnsent: true });
  expect(await device.files()).toEqual([]);
});

test("a store in a newer format is not repaired", async () => {
  const { device, lose } = await busyDevice();
  const store = await device.openStore("concordat");
  await store.write(new Map([["head", '{"format":4}']]), { key: "", value: undefined });
  await lose("concordat", (key) => key.startsWith("outbox/"));
  const before = await store.read();
  await expect(device.open()).rejects.toMatchObject({ code: "storage_failed" });
  expect(await store.read()).toEqual(before);
});

const never = (): Promise<never> => new Promise(() => undefined);

test.for([
  ["never opens", never],
  ["never answers", async () => ({ read: never, write: never, close: never })],
  [
    "keeps losing a row",
    async () => ({ read: async () => new Map([["head", ""]]), write: async () => true, close: async () => {} }),
  ],
] as const)("openClient fails if the storage %s", async ([, open]) => {
  const clock = { wallMicros: () => 0, sleep: () => new Promise<void>((resolve) => setImmediate(resolve)) };
  const opening = openClient({ url: "/sync", user: "ann", kinds: KINDS, storage: { open }, ports: { clock } });
  await expect(opening).rejects.toMatchObject({ code: "storage_failed" });
});
