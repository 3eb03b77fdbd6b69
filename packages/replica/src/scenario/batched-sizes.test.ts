// A batched write must end each transaction at a size in bytes, whatever makes its entries large.
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { openReplica } from "../index.js";

const COUNT = 24;
const image = new Uint8Array(1_000_000);
const batches = { batchSize: 500 };

const openAlbums = async ({ cover, photo }: { readonly cover?: Uint8Array; readonly photo?: Uint8Array }) => {
  const db = await openReplica({
    storage: memoryStorage(),
    kinds: {
      album: { cover: { type: "bytes" }, views: { merge: "counter" } },
      photo: { album: { reference: "album", belongs: "cascade" }, image: { type: "bytes" } },
    },
  });
  onTestFinished(() => db.close());
  for (let index = 0; index < COUNT; index += 1)
    await db.kinds.photo.create({ album: await db.kinds.album.create({ cover }), image: photo });
  return db;
};

test.for([
  ["large entries", { cover: image }, {}, 3],
  ["large changes", {}, { cover: image }, 2],
] as const)("modifyAll splits a batch of %s, and writes each entry once", async ([, sizes, changes, transactions]) => {
  const { album } = (await openAlbums(sizes)).kinds;
  expect(await album.modifyAll({}, { ...changes, views: { increment: 1 } }, batches)).toBe(COUNT);
  const { entries } = await album.query({ where: { views: 1 } });
  expect([entries.length, new Set(entries.map(({ modifiedAt }) => modifiedAt.ts)).size]).toEqual([COUNT, transactions]);
});

test("deleteAll splits a batch whose cascades delete large entries", async () => {
  const db = await openAlbums({ photo: image });
  const { entries } = await db.list();
  expect(await db.kinds.album.deleteAll({}, batches)).toBe(COUNT);
  const found = await Promise.all(entries.map(({ uuid }) => db.lookup(uuid)));
  expect(new Set(found.map((one) => (one.kind === "tombstone" ? one.deletedAt.ts : "live"))).size).toBe(2);
  expect(await db.count()).toBe(0);
});
