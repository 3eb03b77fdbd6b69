import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, expect, test } from "vitest";
import { entryKey } from "../../database/key-space.js";
import { eventually, link } from "../../testing/links.js";
import {
  closeAll,
  createEntries,
  heal,
  originOf,
  partner,
  pullOnce,
  restart,
  type TestNode,
  topology,
} from "../../testing/test-topology.js";
import { databaseOf } from "../../testing/waiting-sites.js";

const MINUTE_MS = 60_000;

let a: TestNode;
let b: TestNode;
let uuids: Uuid[];

beforeEach(async () => {
  [a, b] = (await topology(["a", "b"], { chunk: undefined })) as [TestNode, TestNode];
  a.replica.adjust({ comparisonIntervalMs: 0 });
  uuids = await createEntries(a, 600);
  await heal([a, b]);
});
afterEach(() => closeAll([a, b]));

const statusOfB = () => b.replica.status();

/** Lets time pass in steps of ten seconds until `isDone`, or until `minutes` have passed. Returns `isDone()`. */
const within = async (minutes: number, isDone: () => unknown): Promise<boolean> => {
  for (let step = 0; step < minutes * 6 && !isDone(); step += 1) {
    for (const { clock } of [a, b]) clock.advance(10_000);
    for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
  }
  return Boolean(isDone());
};

/** B confirms a write to `uuid`, but keeps the earlier row. */
const loseWrite = async (uuid: Uuid): Promise<void> => {
  const { store } = databaseOf(b);
  const key = entryKey(uuid);
  const [value] = await store.getMany([key]);
  await a.replica.modify(uuid, { title: "lost" });
  await pullOnce(b, a);
  await store.commit({ operations: [{ key, value }] });
};

test("equal nodes are compared once a day, also across a restart", async () => {
  await link(a, b);
  expect(await within(15, () => statusOfB().lastComparison)).toBe(true);
  const { lastComparison } = statusOfB();
  expect(lastComparison?.origin).toBe(originOf(a));
  await restart(b, { partners: [partner(b, a)] });
  const isRepeated = (): boolean => statusOfB().lastComparison?.atMicros !== lastComparison?.atMicros;
  expect(await within(25, isRepeated)).toBe(false);
  for (const { clock } of [a, b]) clock.advance(24 * 60 * MINUTE_MS);
  expect(await within(25, isRepeated)).toBe(true);
  expect(statusOfB().losses).toBeUndefined();
  expect(a.replica.status().lastComparison).toBeUndefined();
});

test("a lasting difference is reported after a second look, until a refresh has ended it", async () => {
  const lost = uuids.toSorted().filter((_, at) => [0, 255, 256, 599].includes(at));
  for (const uuid of lost) await loseWrite(uuid);
  await link(a, b);
  await within(15, () => statusOfB().lastComparison);
  expect(statusOfB().losses).toBeUndefined();
  await within(15, () => statusOfB().losses);
  expect(statusOfB().losses).toMatchObject([
    { differsFrom: originOf(a), uuids: lost, message: expect.stringContaining(lost[0] ?? "") },
  ]);
  expect(await within(25, () => statusOfB().losses?.length !== 1)).toBe(false);
  await b.replica.refresh();
  expect(await within(15, () => statusOfB().losses === undefined)).toBe(true);
  expect((await b.replica.get(lost[0] as Uuid))?.attributes.title).toBe("lost");
});

test("a restart before the second look does not hide a difference", async () => {
  await loseWrite(uuids[0] as Uuid);
  await link(a, b);
  await within(15, () => statusOfB().lastComparison);
  await restart(b, { partners: [partner(b, a)] });
  expect(await within(30, () => statusOfB().losses)).toBe(true);
});

test("a creation that has moved to another UUID on only one node is explained on both nodes", async () => {
  const uuid = "00000000-0000-4000-8000-000000000001" as Uuid;
  a.clock.advance(1_000);
  await a.replica.create({ title: "later" }, { uuid });
  await b.replica.create({ title: "earlier" }, { uuid });
  await pullOnce(b, a);
  for (const [node, other, explained] of [
    [a, b, "not-pulled-here"],
    [b, a, "not-pulled-there"],
  ] as const) {
    // The link keeps its first connection attempt open, so that only the comparison connects.
    const options = partner(node, other, { type: "pull" });
    let attempts = 0;
    const connect: typeof options.connect = (signal) =>
      attempts++ > 0 ? options.connect(signal) : new Promise(() => {});
    node.replica.setPartners([{ ...options, connect }]);
    await eventually(() => expect(attempts).toBe(1));
    expect(await node.replica.compareWith(originOf(other))).toMatchObject({
      differences: [{ explained }, { explained }],
    });
  }
});
