import type { Uuid } from "@concordat/crdt";
import { afterEach, expect, test } from "vitest";
import { REMOVE } from "../api/removal.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

const WEEK_MS = 7 * 86_400_000;

let nodes: TestNode[] = [];
afterEach(() => closeAll(nodes));

const pass = (ms: number): void => {
  for (const { clock } of nodes) clock.advance(ms);
};

/** Returns everything that readers see: entries with their versions and times, and conflicts. */
const shownBy = async ({ replica }: TestNode): Promise<unknown> => {
  const { entries } = await replica.list({ limit: 100 });
  return { entries, conflicts: await replica.conflicts() };
};

/** Adds a node that is refreshed from `from`. */
const copyOf = async (from: TestNode): Promise<TestNode> => {
  const copy = await testNode("copy");
  copy.clock.micros = from.clock.micros;
  nodes.push(copy);
  await refreshFrom(copy, from);
  return copy;
};

const expectEqualViews = async (): Promise<void> => {
  const [first, ...others] = await Promise.all(nodes.map(shownBy));
  for (const other of others) expect(other).toEqual(first);
};

test("a purge has no visible effect on any node, or on a copy of any node", async () => {
  nodes = await topology(["a", "b"]);
  const [a, b] = nodes as [TestNode, TestNode];
  const create = () => a.replica.create({ title: "stays", note: "goes", tags: ["x", "y"], settings: { k: 1, l: 2 } });
  const removals = [
    { note: REMOVE },
    { tags: { remove: ["x"] } },
    { settings: { remove: ["k"] } },
    { tags: REMOVE, settings: REMOVE },
  ];
  const changed: Uuid[] = [];
  for (const removal of removals) {
    const uuid = await create();
    changed.push(uuid);
    pass(1_000);
    await a.replica.modify(uuid, removal);
  }
  const [lost, updated] = [await create(), await create()] as [Uuid, Uuid];
  await heal(nodes);
  await a.replica.delete(lost);
  await b.replica.modify(lost, { title: "changed", note: REMOVE });
  await b.replica.modify(updated, { note: REMOVE });
  await a.replica.modify(updated, { title: "changed after that" });
  await heal(nodes);
  const before = await shownBy(a);
  const { position } = a.replica.changes();
  pass(WEEK_MS + 1);
  expect(await a.replica.purge()).toMatchObject({ kind: "purged" });
  expect(await shownBy(a)).toEqual(before);
  expect(a.replica.changes().position).toBe(position);
  await expectEqualViews();
  await copyOf(a);
  await expectEqualViews();
  // A version that was read before the purge is still valid for a conditional write.
  const { version } = (await b.replica.get(updated)) ?? {};
  await b.replica.purge();
  await b.replica.transact((transaction) =>
    transaction.modify(updated, { note: "again" }, { ifVersion: version as string }),
  );
  for (const uuid of changed) await b.replica.modify(uuid, { title: "later" });
  await heal(nodes);
  await expectEqualViews();
  await expectSound(nodes);
  pass(WEEK_MS + 1);
  for (const { replica } of nodes) await replica.purge();
  await expectConverged(nodes);
});

test("a conflict that the supplier had purged reappears after a refresh, and is copied by later refreshes", async () => {
  nodes = await topology(["office", "shop", "store"], { onDiscard: async () => {} });
  const [office, shop, store] = nodes as [TestNode, TestNode, TestNode];
  const customer = await office.replica.create({ name: "Smith" });
  await heal(nodes);
  await office.replica.delete(customer);
  await shop.replica.modify(customer, { note: "pays on Monday" });
  await pullOnce(store, office);
  await pullOnce(office, shop);
  pass(WEEK_MS + 1);
  await store.replica.purge();
  expect(await refreshFrom(shop, store, { localDeletions: "undo" })).toMatchObject({ kind: "refreshed" });
  await heal(nodes);
  const copy = await copyOf(shop);
  expect((await copy.replica.conflicts()).conflicts).toMatchObject([{ kind: "deletion", uuid: customer }]);
  await expectEqualViews();
  await expectConverged(nodes);
});
