// Deletes and moves a project whose photos need several commits. The limit is lowered, so that two photos fill one.
import type { Uuid } from "@concordat/crdt";
import { type Batch, memoryStorage, type Storage } from "@concordat/storage";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { undelete } from "../conflict/undelete.js";
import { defineKinds, type Replica } from "../index.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { fillingDisk } from "../testing/filling-disk.js";
import { Gate } from "../testing/gate.js";
import { gatedCommits } from "../testing/gated-commits.js";
import { openShops } from "../testing/shops.js";
import { give } from "../testing/sites.js";
import {
  closeAll,
  expectConverged,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";
import { databaseOf } from "../testing/waiting-sites.js";

const kinds = defineKinds({
  project: { area: { type: "string", index: true, fixed: false } },
  photo: {
    project: { reference: "project", belongs: "cascade" },
    code: { type: "string", unique: true },
    image: { type: "bytes" },
  },
  crop: { photo: { reference: "photo", belongs: "cascade" }, image: { type: "bytes" } },
  scan: { project: { reference: "project" }, image: { type: "bytes" } },
});

const image = new Uint8Array(50_000);
const { followerBytesMax } = REPLICA_LIMITS;

beforeEach(() => void Object.assign(REPLICA_LIMITS, { followerBytesMax: 2 * image.length }));
afterEach(() => void Object.assign(REPLICA_LIMITS, { followerBytesMax }));

/** Creates a project with six photos, each of which has a crop. */
const createProject = async (replica: Replica): Promise<{ project: Uuid; children: Uuid[] }> => {
  const project = await replica.create({ kind: "project", area: "north" });
  const children: Uuid[] = [];
  for (let at = 0; at < 6; at += 1) {
    const photo = await replica.create({ kind: "photo", project, code: `c${at}`, image });
    children.push(photo, await replica.create({ kind: "crop", photo, image }));
  }
  return { project, children };
};

const openPair = async (storage: Storage = memoryStorage()) => {
  const options = { kinds, attributes: {}, area: "area", history: true };
  const [node, partner] = [await testNode("node", { ...options, storage }), await testNode("partner", options)];
  onTestFinished(() => closeAll([node, partner]));
  const family = await createProject(node.replica);
  await refreshFrom(partner, node);
  return { node, partner, ...family };
};

/** Returns a function that counts the images in a node's largest commit from now on. */
const watchCommits = (node: TestNode): (() => number) => {
  const database = databaseOf(node);
  const commit = database.commit.bind(database);
  let largest = 0;
  const imagesIn = ({ operations }: Batch): number =>
    operations.filter(({ value }) => value && value.length > image.length).length;
  // The next commit reuses a batch's buffer, so the images are counted at once.
  vi.spyOn(database, "commit").mockImplementation((batch, ...rest) => {
    largest = Math.max(largest, imagesIn(batch));
    return commit(batch, ...rest);
  });
  return () => largest;
};

/** Returns the distinct areas of some entries. A deleted entry has `undefined`. */
const areasOf = async (replica: Replica, uuids: readonly Uuid[]): Promise<unknown[]> => [
  ...new Set(await Promise.all(uuids.map(async (uuid) => (await replica.get(uuid))?.attributes.area))),
];

const WRITES = [
  { name: "deletion", area: undefined, write: (replica: Replica, project: Uuid) => replica.delete(project) },
  { name: "move", area: "south", write: (replica: Replica, uuid: Uuid) => replica.modify(uuid, { area: "south" }) },
];

test.for(WRITES)("a $name takes several small commits, and is complete when it resolves", async ({ area, write }) => {
  const { children, node, partner, project } = await openPair();
  const largest = watchCommits(node);
  await write(node.replica, project);
  expect(await areasOf(node.replica, children)).toEqual([area]);
  await pullOnce(partner, node);
  expect(await areasOf(partner.replica, children)).toEqual([area]);
  expect(largest()).toBe(2);
  await pullOnce(node, partner);
  await expectConverged([node, partner]);
  expect((await partner.replica.conflicts()).conflicts).toEqual([]);
});

test.for(WRITES)("readers, writers and partners see no part of a $name", async ({ area, write }) => {
  const storage = gatedCommits(memoryStorage());
  const { children, node, partner, project } = await openPair(storage);
  const gate = new Gate();
  storage.holdCommit(gate, 1);
  const { replica } = node;
  const written = write(replica, project);
  const later = replica.transact((transaction) => transaction.get(children.at(-1) as Uuid));
  await gate.reached;
  const [read, listed, pulled] = [areasOf(replica, children), replica.list(), pullOnce(partner, node)];
  // Reads that do not wait finish within a few turns of the event loop.
  for (let turn = 0; turn < 50; turn += 1) await new Promise(setImmediate);
  gate.open();
  await Promise.all([written, pulled]);
  expect(await read).toEqual([area]);
  expect((await later).result?.attributes.area).toBe(area);
  expect((await listed).entries.map(({ attributes }) => attributes.area)).toEqual(area ? Array(13).fill(area) : []);
  expect(await areasOf(partner.replica, children)).toEqual([area]);
});

test.for(WRITES)("an interrupted $name is complete when the replica opens", async ({ area, write }) => {
  const disk = fillingDisk();
  const { children, node, partner, project } = await openPair(disk);
  const marker = { text: "", read: () => marker.text, write: (text: string) => Object.assign(marker, { text }) };
  Object.assign(disk, { marker });
  await restart(node);
  disk.commitsLeft = 2;
  await write(node.replica, project);
  const { followers, writerUuid } = databaseOf(node);
  expect(followers).toBeDefined();
  await pullOnce(partner, node).catch(() => undefined);
  await node.replica.close().catch(() => undefined);
  disk.commitsLeft = Number.POSITIVE_INFINITY;
  await restart(node);
  expect(await areasOf(node.replica, children)).toEqual([area]);
  // The disk could be an old image, whose writer has made further changes.
  expect(databaseOf(node).writerUuid).not.toBe(writerUuid);
  await pullOnce(partner, node);
  await pullOnce(node, partner);
  expect(await areasOf(partner.replica, children)).toEqual([area]);
  await expectConverged([node, partner]);
});

test("while a full disk interrupts a move, nobody reads a child in its former area", async () => {
  const disk = fillingDisk();
  const { children, node, partner, project } = await openPair(disk);
  const child = children.at(-1) as Uuid;
  const readInTransaction = () => node.replica.transact((transaction) => transaction.get(child));
  const expectRejected = async (): Promise<void> => {
    for (const read of [() => node.replica.get(child), () => node.replica.list(), readInTransaction])
      await expect(read()).rejects.toMatchObject({ code: "store_full" });
  };
  disk.commitsLeft = 2;
  await node.replica.modify(project, { area: "south" });
  await expectRejected();
  await pullOnce(partner, node).catch(() => undefined);
  expect(await areasOf(partner.replica, [project, ...children])).toEqual(["north"]);
  await node.replica.close().catch(() => undefined);
  await restart(node);
  await expectRejected();
  disk.commitsLeft = Number.POSITIVE_INFINITY;
  expect((await readInTransaction()).result?.attributes.area).toBe("south");
  expect(await areasOf(node.replica, children)).toEqual(["south"]);
});

test("a deletion whose children do not fit onto the disk is rejected as a whole", async () => {
  const { children, node, project } = await openPair();
  databaseOf(node).store.room = async () => ({ diskBytes: 0, reusableBytes: 3 * image.length });
  await expect(node.replica.delete(project)).rejects.toMatchObject({ code: "store_full" });
  expect(await areasOf(node.replica, [project, ...children])).toEqual(["north"]);
});

test("a read that a slow store starts in the middle of a move sees the whole move", async () => {
  const storage = gatedCommits(memoryStorage());
  const { children, node, project } = await openPair(storage);
  const { replica } = node;
  const { store } = databaseOf(node);
  const gate = new Gate();
  vi.spyOn(store, "snapshot").mockImplementationOnce(() => gate.reached.then(() => store.snapshot()));
  vi.spyOn(store, "getMany").mockImplementationOnce((keys) => gate.reached.then(() => store.getMany(keys)));
  const [read, listed] = [replica.getMany([project, ...children]), replica.list()];
  storage.holdCommit(gate, 1);
  const moved = replica.modify(project, { area: "south" });
  await gate.reached;
  for (let turn = 0; turn < 50; turn += 1) await new Promise(setImmediate);
  gate.open();
  await moved;
  for (const entries of [await read, (await listed).entries])
    expect(entries.map((entry) => entry?.attributes.area)).toEqual(Array(13).fill("south"));
});

test("an interrupted deletion spares a child that has got a new parent", async () => {
  const disk = fillingDisk();
  const { children, node, project } = await openPair(disk);
  const [other, photo] = [await node.replica.create({ kind: "project", area: "north" }), children.at(-2) as Uuid];
  disk.commitsLeft = 1;
  await node.replica.delete(project);
  await expect.poll(() => disk.commitsLeft).toBeLessThan(-1);
  disk.commitsLeft = Number.POSITIVE_INFINITY;
  await node.replica.modify(photo, { project: other });
  await restart(node);
  await expect.poll(() => areasOf(node.replica, children.slice(0, -2))).toEqual([undefined]);
  expect(await areasOf(node.replica, children.slice(-2))).toEqual(["north"]);
});

test("the children are deleted by their parent's change, so an undelete restores them all", async () => {
  const { children, node, project } = await openPair();
  await node.replica.delete(project);
  await node.replica.transact((transaction) => undelete(transaction, project));
  expect(await areasOf(node.replica, children)).toEqual(["north"]);
});

test("an undelete restores the children that were deleted after an interruption", async () => {
  const disk = fillingDisk();
  const { children, node, partner, project } = await openPair(disk);
  disk.commitsLeft = 1;
  await node.replica.delete(project);
  await node.replica.close().catch(() => undefined);
  disk.commitsLeft = Number.POSITIVE_INFINITY;
  await restart(node);
  await pullOnce(partner, node);
  for (const { replica } of [node, partner]) {
    expect(await areasOf(replica, children)).toEqual([undefined]);
    await replica.transact((transaction) => undelete(transaction, project));
    expect(await areasOf(replica, children)).toEqual(["north"]);
  }
});

test("an undelete spares a child whose deletion an operator has confirmed", async () => {
  const { children, node, partner, project } = await openPair();
  const photo = children[0] as Uuid;
  await node.replica.delete(project);
  await partner.replica.modify(photo, { code: "late" });
  await pullOnce(node, partner);
  const [conflict] = (await node.replica.conflicts()).conflicts;
  await node.replica.resolveConflict(conflict?.id as string, { action: "keep-winner" });
  await node.replica.transact((transaction) => undelete(transaction, project));
  expect([await areasOf(node.replica, [photo]), await areasOf(node.replica, children.slice(2))]).toEqual([
    [undefined],
    ["north"],
  ]);
});

test("a transaction can reuse the unique value of a child whose deletion is deferred", async () => {
  const { node, partner, project } = await openPair();
  const { result: photo } = await node.replica.transact(async (transaction) => {
    await transaction.delete(project);
    return transaction.create({ kind: "photo", code: "c5" });
  });
  expect((await node.replica.get(photo))?.attributes.code).toBe("c5");
  expect((await node.replica.conflicts()).conflicts).toEqual([]);
  await pullOnce(partner, node);
  await expectConverged([node, partner]);
});

test("the change feed reports all large entries that refer to a deleted entry", async () => {
  const { node } = await openPair();
  const project = await node.replica.create({ kind: "project", area: "north" });
  const scans = new Set<unknown>();
  for (let at = 0; at < 7; at += 1) scans.add(await node.replica.create({ kind: "scan", project, image }));
  const earlier = node.replica.changes({ follow: false });
  for await (const _ of earlier);
  const feed = node.replica.changes({ after: earlier.position });
  const largest = watchCommits(node);
  await node.replica.delete(project);
  for await (const { uuid } of feed) if (scans.delete(uuid) && scans.size === 0) break;
  expect(largest()).toBeLessThanOrEqual(2);
});

test("a site's deletion and a site's move reach all nodes whole", async () => {
  const rights = ({ name }: { readonly name: string }) => ({
    reads: [name],
    writes: [name],
    gives: ["north", "south"],
  });
  const { hq, hq2, north, south, sync } = await openShops({ kinds, rights });
  const { children, project } = await createProject(north.replica);
  await sync();
  await north.replica.modify(project, { area: "south" });
  const largest = watchCommits(hq);
  await give(north, hq);
  expect(largest()).toBe(2);
  await sync();
  for (const { replica } of [hq, hq2, south]) expect(await areasOf(replica, children)).toEqual(["south"]);
  await south.replica.delete(project);
  await sync();
  for (const { replica } of [hq, hq2, south]) expect(await areasOf(replica, children)).toEqual([undefined]);
});
