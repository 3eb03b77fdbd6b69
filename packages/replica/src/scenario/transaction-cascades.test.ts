// Reads in a transaction see the deletions and moves that `belongs` adds to the commit.
import type { Uuid } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { defineKinds, type KindTransaction } from "../index.js";
import { kindsAt } from "../testing/kinds.js";
import { openShops } from "../testing/shops.js";
import type { TestNode } from "../testing/test-topology.js";

const area = { type: "string", index: true, fixed: false } as const;
const kinds = defineKinds({
  album: { area },
  track: {
    area,
    album: { reference: "album", belongs: "cascade" },
    code: { type: "string", unique: true },
    seconds: { type: "integer" },
  },
  comment: { area, track: { reference: "track", belongs: "cascade" } },
  folder: { area, parent: { reference: "folder", belongs: true } },
});

type Kinds = KindTransaction<typeof kinds>["kinds"];

const transact = async <T>({ replica }: TestNode, work: (all: Kinds) => Promise<T>): Promise<T> =>
  (await replica.transact((transaction) => work((transaction as KindTransaction<typeof kinds>).kinds))).result;

const openAlbums = async () => {
  const shops = await openShops({ kinds });
  const all = kindsAt<typeof kinds>(shops.hq);
  const [album, other] = [await all.album.create({ area: "north" }), await all.album.create({ area: "south" })];
  const track = await all.track.create({ album, code: "a", seconds: 100 });
  await all.track.create({ album: other, code: "b", seconds: 20 });
  const comment = await all.comment.create({ track });
  return { ...shops, all, album, other, track, comment };
};

type Albums = Awaited<ReturnType<typeof openAlbums>>;

/** Reads the family in every way that a kind offers. */
const readAll = async (all: Kinds | Albums["all"], { comment, track }: Albums) => ({
  byUuid: [(await all.track.get(track))?.attributes, (await all.comment.get(comment))?.attributes],
  byUniqueValue: (await all.track.first({ where: { code: "a" } }))?.attributes,
  byArea: (await all.track.query({ where: { area: "north" } })).entries.map(({ attributes }) => attributes.code).sort(),
  counts: [await all.track.count(), await all.comment.count({ area: "north" })],
  seconds: await all.track.sum("seconds"),
});

const WRITES: Record<string, (all: Kinds, albums: Albums) => Promise<unknown>> = {
  "deletes a parent": (all, { album }) => all.album.delete(album),
  "moves a parent": (all, { album }) => all.album.modify(album, { area: "office" }),
  "gives a child a parent in another area": (all, { other, track }) => all.track.modify(track, { album: other }),
  "moves a parent away and back": async (all, { album }) => {
    await all.album.modify(album, { area: "office" });
    await all.comment.count();
    await all.album.modify(album, { area: "north" });
  },
  "adds a child, and then deletes the parent": async (all, { album }) => {
    await all.track.create({ album, code: "c", seconds: 3 });
    await all.album.delete(album);
  },
};

describe("the children of a parent that one transaction moves and deletes", () => {
  const openFolders = async () => {
    const { all, hq } = await openAlbums();
    const top = await all.folder.create({ area: "north" });
    const middle = await all.folder.create({ parent: top });
    const bottom = await all.folder.create({ parent: middle });
    const areasOf = (...uuids: Uuid[]) =>
      Promise.all(uuids.map(async (uuid) => (await all.folder.get(uuid))?.attributes.area));
    return { areasOf, bottom, hq, middle, top };
  };

  test("move, including a child that the transaction has created", async () => {
    const { areasOf, bottom, hq, middle, top } = await openFolders();
    const added = await transact(hq, async ({ folder }) => {
      const child = await folder.create({ parent: top });
      await folder.modify(top, { area: "south" });
      await folder.delete(top);
      return child;
    });
    expect(await areasOf(top, middle, bottom, added)).toEqual([undefined, "south", "south", "south"]);
  });

  test("move if the parent only follows its own parent", async () => {
    const { areasOf, bottom, hq, middle, top } = await openFolders();
    await transact(hq, async ({ folder }) => {
      await folder.modify(top, { area: "south" });
      await folder.delete(middle);
      await folder.modify(top, { area: "office" });
    });
    expect(await areasOf(top, middle, bottom)).toEqual(["office", undefined, "south"]);
  });

  test("move back if the transaction is reverted", async () => {
    const { areasOf, bottom, hq, middle, top } = await openFolders();
    await hq.replica.setHistory({ enabled: true });
    const { transactionId } = await hq.replica.transact(async (transaction) => {
      await transaction.modify(top, { area: "south" });
      await transaction.delete(top);
    });
    expect(await areasOf(middle)).toEqual(["south"]);
    await hq.replica.revert({ transactions: [transactionId ?? ""] });
    expect(await areasOf(top, middle, bottom)).toEqual(["north", "north", "north"]);
  });
});

describe("a transaction reads what it will commit", () => {
  test.each(Object.entries(WRITES))("if it %s", async (_, write) => {
    const albums = await openAlbums();
    const inside = await transact(albums.hq, async (all) => {
      await write(all, albums);
      return readAll(all, albums);
    });
    expect(inside).toEqual(await readAll(albums.all, albums));
  });

  test("if a site deletes a parent", async () => {
    const albums = await openAlbums();
    await albums.sync();
    const inside = await transact(albums.north, async (all) => {
      await all.album.delete(albums.album);
      return readAll(all, albums);
    });
    expect(inside).toEqual(await readAll(kindsAt<typeof kinds>(albums.north), albums));
  });

  test("and its reads end if the parents form a cycle", async () => {
    const { all, hq } = await openAlbums();
    const [first, second] = [await all.folder.create({ area: "north" }), await all.folder.create({ area: "south" })];
    const count = await transact(hq, async ({ folder }) => {
      await folder.modify(first, { parent: second });
      await folder.modify(second, { parent: first });
      return folder.count();
    });
    expect(count).toBe(2);
  });
});

const RESCUES: Record<string, (all: Kinds, albums: Albums) => Promise<unknown>> = {
  modify: (all, { other, track }) => all.track.modify(track, { album: other }),
  put: (all, { other, track }) => all.track.put(track, { album: other, code: "a", seconds: 100 }),
  save: (all, { other }) => all.track.save({ code: "a", album: other }),
  modifyAll: (all, { other }) => all.track.modifyAll({ area: "north" }, { album: other }),
  "a query for the old parent": async (all, { album, other }) => {
    for (const { uuid, version } of (await all.track.query({ where: { album } })).entries)
      await all.track.modify(uuid, { album: other }, { ifVersion: version });
  },
};

test.each(Object.entries(RESCUES))("the child of a deleted parent gets a new parent through %s", async (_, rescue) => {
  const albums = await openAlbums();
  const areaOf = async (all: Kinds | Albums["all"], uuid: Uuid) => (await all.comment.get(uuid))?.attributes.area;
  const inside = await transact(albums.hq, async (all) => {
    await all.album.delete(albums.album);
    const before = await areaOf(all, albums.comment);
    await rescue(all, albums);
    return [before, await areaOf(all, albums.comment)];
  });
  expect([...inside, await areaOf(albums.all, albums.comment)]).toEqual([undefined, "south", "south"]);
  expect((await albums.all.track.get(albums.track))?.attributes).toMatchObject({ album: albums.other, seconds: 100 });
});
