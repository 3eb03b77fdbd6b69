// Tests what downloads cost, and that they end, across restarts, several nodes and weak connections.
import type { Uuid } from "@concordat/client";
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { CLIENT_VERSIONS, loadClient } from "../testing/released-library.js";
import { Device } from "../testing/sync-world.js";

const VOTE = { votes: { increment: 1 } };

/** Returns the bytes that a device has sent and received since the last call. */
const takeTraffic = ({ heard, sent }: Device): number => [...heard.splice(0), ...sent.splice(0)].join("").length;

const sumOfVotes = ({ entries }: { readonly entries: readonly { attributes: { votes: number } }[] }): number =>
  entries.reduce((sum, { attributes }) => sum + attributes.votes, 0);

test.for(["a restart", "a failover"])("after %s, a client downloads only the buckets that differ", async (event) => {
  const { world, node, ids, id, device, db } = await oneDevice(500);
  await db.sync();
  const complete = takeTraffic(device);
  await node.db.kinds.task.modify(id, VOTE);
  await node.db.kinds.task.delete(ids[1] as Uuid);
  if (event === "a restart") await node.restart();
  else device.node = await world.addNode();
  await db.sync();
  expect([await db.kinds.task.count(), await db.kinds.task.count({ votes: 1 })]).toEqual([499, 1]);
  expect(takeTraffic(device)).toBeLessThan(complete / 20);
});

test("a download shrinks its pages until they arrive, and confirms writes before it ends", async () => {
  const { node, device, db } = await oneDevice(200);
  device.responseLengthMax = 20_000;
  await db.kinds.task.create({ area: "north", title: "urgent" });
  for (let at = 0; at < 8 && db.status().unsent > 0; at += 1) await db.sync().catch(() => undefined);
  expect([db.status(), await db.kinds.task.count()]).toMatchObject([{ unsent: 0, hasData: false }, 1]);
  await syncWithin(db, 20);
  expect([await db.kinds.task.count(), await node.db.kinds.task.count()]).toEqual([201, 201]);
});

test("a download reports its progress, and resumes on another node after a reload", async () => {
  const { world, device, db } = await oneDevice(100);
  device.prepare = async (request) => ({ ...request, pageBytes: 1 });
  device.faultOf = () => (device.sent.length === 31 ? "lose-request" : undefined);
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  expect([db.status().download, await db.kinds.task.count()]).toEqual([{ received: 30, total: 100 }, 0]);
  await db.close();
  device.node = await world.addNode();
  const reloaded = await device.openTab();
  await reloaded.sync();
  expect([reloaded.status().download, await reloaded.kinds.task.count()]).toEqual([undefined, 100]);
  expect(device.heard.join("").match(/"uuid"/g)).toHaveLength(100);
});

test("a download in small pages ends, although entries change before every request", async () => {
  const { node, ids, device, db } = await oneDevice(300);
  // The end of a UUID is random, so the changes are scattered over the pages.
  ids.sort((one, other) => one.slice(-8).localeCompare(other.slice(-8)));
  device.prepare = async (request) => {
    for (const uuid of ids.splice(0, 8)) await node.db.kinds.task.modify(uuid, VOTE);
    return { ...request, pageBytes: 20_000 };
  };
  await db.sync();
  expect(device.sent.length).toSatisfy((requests: number) => requests > 10 && requests < 25);
  expect(sumOfVotes(await db.kinds.task.query())).toBe(8 * device.sent.length);
});

test("pages grow if entries change faster than the pages deliver them", async () => {
  const { node, ids, device, db } = await oneDevice(15);
  device.prepare = async (request) => {
    for (const uuid of ids) await node.db.kinds.task.modify(uuid, { title: `${device.sent.length}`.padEnd(150_000) });
    return request;
  };
  device.faultOf = () => (device.sent.length > 12 ? "lose-request" : undefined);
  await db.sync();
  expect(await db.kinds.task.count()).toBe(15);
});

test("a client never shows half of a transaction, even while the server commits during its reads", async () => {
  const { world, node, ids, db } = await oneDevice(300);
  let commits = 0;
  const write = async (): Promise<void> => {
    for (; commits < 12; commits += 1) {
      for (let turns = 0; turns <= commits; turns += 1) await new Promise(setImmediate);
      await node.db.transact(async ({ kinds }) => {
        for (const uuid of ids) await kinds.task.modify(uuid, { ...VOTE, area: commits % 2 ? "north" : "south" });
      });
    }
  };
  const read = async (open: () => Promise<typeof db>): Promise<void> => {
    while (commits < 12) {
      const tab = await open();
      await tab.sync();
      const { entries } = await tab.kinds.task.query();
      expect([entries.length, new Set(entries.map(({ attributes }) => attributes.votes)).size]).toEqual([300, 1]);
      await new Promise(setImmediate);
    }
  };
  node.hasSlowReads = true;
  await Promise.all([write(), read(async () => db), read(() => new Device(world, "ann").openTab())]);
});

test("loading a child kind does not read the children in other areas", async () => {
  const { world, node, id, db } = await oneDevice(1);
  await node.db.transact(async ({ kinds }) => {
    const other = await kinds.task.create({ area: "west", title: "x" });
    for (let at = 0; at < 300; at += 1) await kinds.comment.create({ task: at === 0 ? id : other });
  });
  await db.sync();
  expect(await db.kinds.comment.count()).toBe(1);
  expect(world.logged).toEqual([]);
});

test("on a node without an area feed, a kind whose area has no index causes a warning", async () => {
  const task = { ...KINDS.task, area: { type: "string" } } as const;
  const withoutChildren = { ...KINDS, task, comment: KINDS.project, review: KINDS.project };
  const { world, node, db } = await oneDevice(1, { replica: { kinds: withoutChildren } });
  await node.db.transact(async ({ kinds }) => {
    for (let at = 0; at < 300; at += 1) await kinds.task.create({ area: "west", title: "x" });
  });
  await db.sync();
  expect(world.logged).toEqual([expect.stringContaining("task.area")]);
});

test("each page of a download of several areas continues where the last page ended in all areas", async () => {
  const { world, node, device, db } = await oneDevice(1);
  const areas = Array.from({ length: 8 }, (_, at) => `team ${at}`);
  world.grant("ann", areas);
  await node.db.transact(async ({ kinds }) => {
    for (let at = 0; at < 240; at += 1) await kinds.task.create({ area: `team ${at % 8}`, title: "x" });
  });
  device.prepare = async (request) => ({ ...request, pageBytes: 8_000 });
  await db.sync();
  // The client stores its entries in the order of their UUIDs, so each page then only appends to its tree.
  const rows = device.heard.flatMap((page) => [...new Set(page.match(/(?<="uuid":")[^"]+/g))].sort());
  expect(rows).toEqual([...new Set(rows)].sort());
  expect(device.heard.length).toSatisfy((pages: number) => pages > 5 && pages < 12);
  expect(await db.kinds.task.count()).toBe(240);
});

test.for(CLIENT_VERSIONS)("the client %s downloads several areas that change between pages", async (version) => {
  const { world, node } = await oneDevice(0);
  const areas = ["north", "south", "east"];
  world.grant("bob", areas);
  const ids: Uuid[] = [];
  await node.db.transact(async ({ kinds }) => {
    while (ids.length < 90) ids.push(await kinds.task.create({ area: areas[ids.length % 3] as string, title: "x" }));
  });
  const device = new Device(world, "bob");
  const db = await device.openTab({}, await loadClient(version));
  device.prepare = async (request) => {
    await node.db.kinds.task.modify(ids.pop() as Uuid, { area: "east", ...VOTE });
    await node.db.kinds.task.delete(ids.pop() as Uuid);
    return { ...request, pageBytes: 4_000 };
  };
  await db.sync();
  const votesIn = async ({ kinds }: typeof db | typeof node.db): Promise<string[]> =>
    (await kinds.task.query()).entries.map(({ attributes, uuid }) => `${uuid} ${attributes.votes}`).sort();
  expect(await votesIn(db)).toEqual(await votesIn(node.db));
  expect(device.heard.length).toBeGreaterThan(3);
});
