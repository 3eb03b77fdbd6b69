// A node that does not know a device's tag narrows the differing buckets down to sub-buckets.
import type { Uuid } from "@concordat/client";
import { bucketSums, type EntryRow, type SyncRequest, type SyncResponse } from "@concordat/client/protocol";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { ask, withoutMembers } from "../testing/plain-client.js";
import type { Device } from "../testing/sync-world.js";

const VOTE = { votes: { increment: 1 } };

/** Syncs a device, and then changes, deletes and creates 40 scattered tasks behind its back. */
const outdatedDevice = async () => {
  const { world, node, ids, device, db } = await oneDevice(800);
  await db.sync();
  await node.db.transact(async ({ kinds }) => {
    for (const uuid of ids.splice(0, 30)) await kinds.task.modify(uuid, VOTE);
    for (const uuid of ids.splice(0, 5)) await kinds.task.delete(uuid);
    for (let at = 0; at < 5; at += 1) await kinds.task.create({ area: "north", title: "new" });
  });
  await node.restart();
  device.heard.length = 0;
  device.sent.length = 0;
  const listOf = async (source: Pick<typeof db, "kinds"> | typeof node.db): Promise<string[]> =>
    (await source.kinds.task.query()).entries.map(({ uuid, attributes }) => `${uuid} ${attributes.votes}`).sort();
  const expectInSync = async (): Promise<void> => expect(await listOf(db)).toEqual(await listOf(node.db));
  return { world, node, ids, device, db, expectInSync };
};

const responsesOf = ({ heard }: Device): SyncResponse[] => heard.map((text) => JSON.parse(text));

const countEntries = (device: Device): number =>
  responsesOf(device).flatMap(({ parts }) => parts.flatMap(({ entries }) => entries)).length;

test("a device receives far fewer entries than a client that does not narrow its comparison", async () => {
  const [current, former] = [await outdatedDevice(), await outdatedDevice()];
  former.device.prepare = async (request) => withoutMembers(request, "subSums");
  for (const { db, expectInSync } of [current, former]) {
    await db.sync();
    await expectInSync();
  }
  expect(responsesOf(former.device).some(({ hints }) => hints)).toBe(false);
  expect(countEntries(current.device)).toBeLessThan(0.7 * countEntries(former.device));
});

type SubSums = NonNullable<SyncRequest["subSums"]>[number];

const MISTAKES: Record<string, (subSums: SubSums) => SubSums> = {
  "omits some sub-buckets": ([area, kind, count, indexes, sums]) => [
    area,
    kind,
    count,
    indexes.slice(9),
    sums.slice(108),
  ],
  "has wrong sums": ([area, kind, count, indexes, sums]) => [area, kind, count, indexes, "B".repeat(sums.length)],
  "names other sub-buckets": ([area, kind, count, indexes, sums]) => [area, kind, count, indexes.toReversed(), sums],
  "has a count that does not fit": ([area, kind, count, ...rest]) => [area, kind, count + 1, ...rest],
};

test.for(Object.entries(MISTAKES))("the copy is right even if the request %s", async ([, mistake]) => {
  const { device, db, expectInSync } = await outdatedDevice();
  device.prepare = async (request) => ({ ...request, subSums: request.subSums?.map(mistake) });
  await db.sync();
  expect(responsesOf(device).some(({ hints }) => hints)).toBe(true);
  await expectInSync();
});

test("a narrowed download in small pages includes the changes that follow the hint", async () => {
  const { node, ids, device, db, expectInSync } = await outdatedDevice();
  device.prepare = async (request) => {
    await node.db.kinds.task.modify(ids.pop() as Uuid, VOTE);
    await node.db.kinds.task.delete(ids.shift() as Uuid);
    return { ...request, pageBytes: 15_000 };
  };
  await db.sync();
  const responses = responsesOf(device);
  expect(responses.filter(({ hints }) => hints)).toHaveLength(1);
  expect(responses.filter(({ parts }) => parts[0]?.replaces?.subBuckets).length).toBeGreaterThan(2);
  await expectInSync();
});

test("the node gives no hint if every bucket differs, and none about a part that the user may not read", async () => {
  const { world, node } = await oneDevice(100);
  const entries = (await ask(node, {})).parts[0]?.entries as EntryRow[];
  const compare = (known: EntryRow[]): Promise<SyncResponse> => {
    const sums = [["north", "task", bucketSums(known, 2)]];
    return ask(node, { pageBytes: 1_000_000, tags: [["north", "task", "?"]], sums, subSums: [] });
  };
  expect((await compare(entries.slice(1))).hints).toHaveLength(1);
  expect((await compare([])).hints).toBeUndefined();
  world.grant("ann", ["south"]);
  expect((await compare(entries.slice(1))).hints).toBeUndefined();
});
