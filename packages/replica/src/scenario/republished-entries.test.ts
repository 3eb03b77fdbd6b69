import type { Uuid } from "@concordat/crdt";
import { afterEach, expect, test } from "vitest";
import { ROWS_DESCRIPTION } from "../database/meta.js";
import type { Change, ChangeFeed, Schema } from "../index.js";
import { defineMergeKind } from "../index.js";
import {
  closeAll,
  expectSound,
  pullOnce,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";
import { apart, created } from "../testing/views.js";

const schema: Schema = {
  owner: { reference: true },
  members: { merge: "set", reference: true },
  email: { unique: true },
};

let nodes: TestNode[] = [];

afterEach(async () => {
  await expectSound(nodes);
  await closeAll(nodes);
});

const start = async (names = ["a"], attributes = schema): Promise<TestNode[]> => {
  nodes = names.length > 1 ? await topology(names, { attributes }) : [await testNode("a", { attributes })];
  return nodes;
};

/** Returns the newest state of each entry that changed after the position of `feed`. */
const changesSince = async ({ replica }: TestNode, { position }: ChangeFeed): Promise<Change[]> => {
  const stop = new AbortController();
  const changes: Change[] = [];
  const last = await replica.create({ title: "the last" });
  for await (const change of replica.changes({ after: position, signal: stop.signal })) {
    if (change.uuid === last) break;
    changes.push(change);
  }
  await replica.delete(last);
  return changes;
};

const shownBy = (changes: readonly Change[]): unknown[] =>
  changes.map((change) => [change.uuid, change.kind === "put" ? change.attributes : change.kind]);

test("the change feed re-emits an entry when the target of its reference is deleted or arrives", async () => {
  const [a, b] = (await start(["a", "b"])) as [TestNode, TestNode];
  const owner = await a.replica.create({ name: "owner" });
  const uuid = await a.replica.create({ title: "report", owner });
  const other = await a.replica.create({ title: "other", members: [owner] });
  await a.replica.create({ title: "nobody's" });
  let feed = a.replica.changes();
  await a.replica.delete(owner);
  expect(shownBy(await changesSince(a, feed))).toEqual([
    [owner, "delete"],
    ...[uuid, other].sort().map((one) => [one, { title: one === uuid ? "report" : "other" }]),
  ]);

  const member = "33333333-3333-4333-8333-333333333333" as Uuid;
  await a.replica.modify(uuid, { members: { add: [member] } });
  await b.replica.create({ name: "member" }, { uuid: member });
  feed = a.replica.changes();
  await pullOnce(a, b);
  expect(shownBy(await changesSince(a, feed))).toEqual([
    [member, { name: "member" }],
    [uuid, { title: "report", members: [member] }],
  ]);
});

test("the change feed re-emits an entry when it loses or regains a unique value", async () => {
  const [a, b] = (await start(["a", "b"])) as [TestNode, TestNode];
  const [early, late] = (await apart([b, created({ email: "x" })], [a, created({ email: "x" })])) as [Uuid, Uuid];
  let feed = a.replica.changes();
  await pullOnce(a, b);
  expect(shownBy(await changesSince(a, feed))).toEqual([
    [early, { email: "x" }],
    [late, { email: "x" }],
  ]);
  feed = a.replica.changes();
  await a.replica.modify(early, { title: "still there" });
  expect(shownBy(await changesSince(a, feed))).toEqual([[early, { email: "x", title: "still there" }]]);
  feed = a.replica.changes();
  await a.replica.delete(early);
  expect(shownBy(await changesSince(a, feed))).toEqual([
    [early, "delete"],
    [late, { email: "x" }],
  ]);
});

const latest = defineMergeKind<number>({
  name: "example.com/latest",
  empty: 0,
  join: Math.max,
  encode: (value) => value,
  decode: Number,
});

test("the change feed re-emits entries when the rules for their attributes change, at run time or at startup", async () => {
  const [node] = (await start(["a"], {})) as [TestNode];
  const { replica } = node;
  await replica.create({ email: "x" });
  const second = await replica.create({ email: "x", owner: "nobody" });
  let feed = replica.changes();
  await replica.setSchema({ email: { unique: true } });
  expect(await changesSince(node, feed)).toEqual([]);

  feed = replica.changes();
  await replica.setSchema({ email: { unique: true, index: true }, tags: { merge: "set" } });
  expect(await changesSince(node, feed)).toEqual([]);

  feed = node.replica.changes();
  await restart(node, { attributes: { email: { unique: true }, owner: { reference: true } } });
  expect(shownBy(await changesSince(node, feed))).toEqual([[second, { email: "x" }]]);

  feed = node.replica.changes();
  await restart(node, { attributes: { email: { unique: true } }, uniqueConflict: "all" });
  expect(shownBy(await changesSince(node, feed))).toEqual([[second, { email: "x", owner: "nobody" }]]);

  feed = node.replica.changes();
  await node.replica.setSchema({ high: { merge: latest } });
  expect((await changesSince(node, feed)).map(({ uuid }) => uuid)).toEqual([]);
  const high = await node.replica.create({ high: 7 });
  feed = node.replica.changes();
  await restart(node, { attributes: {} });
  expect(shownBy(await changesSince(node, feed))).toEqual([[high, {}]]);
});

test("the change feed re-emits affected entries after an interrupted schema change", async () => {
  const [node] = (await start(["a"], { owner: { reference: true } })) as [TestNode];
  const owner = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
  const uuid = await node.replica.create({ owner });
  const feed = node.replica.changes();
  await node.replica.close();
  const { storage } = node.options;
  const store = await storage.openStore((await storage.open()) as string);
  await store.commit({ operations: [ROWS_DESCRIPTION.write(undefined)] });
  await store.close();
  await storage.close();
  await restart(node, { attributes: {} });
  expect(shownBy(await changesSince(node, feed))).toEqual([[uuid, { owner }]]);
});
