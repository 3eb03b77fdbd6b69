/* A removal counts as a modification, and a purged removal no longer hides a late write. */

import { expect, test } from "vitest";
import { type AttributeChanges, REMOVE } from "../index.js";
import { DAY_MS, elapseAndPurge, historyNodes, writeAs } from "../testing/history-nodes.js";
import { expectSound, heal } from "../testing/test-topology.js";

const GROUP = { name: "admins", note: "temporary", tags: ["u1", "u2"], settings: { size: 1, colour: "red" } };

const REMOVALS: [string, AttributeChanges][] = [
  ["an attribute", { note: REMOVE }],
  ["a set element", { tags: { remove: ["u2"] } }],
  ["a map key", { settings: { remove: ["size"] } }],
];

test.each(REMOVALS)("removing %s advances modifiedAt on all nodes, and a purge changes nothing", async (_, changes) => {
  const [a, b] = await historyNodes(2);
  const uuid = await a.replica.create(GROUP);
  const { changeId } = await a.replica.transact((tx) => tx.modify(uuid, changes));
  const entry = await a.replica.get(uuid);
  expect(entry?.modifiedAt).toEqual(changeId);
  expect(Object.keys(GROUP)).toEqual(expect.arrayContaining(Object.keys({ ...entry?.attributes, ...entry?.unread })));
  await heal([a, b]);
  await elapseAndPurge([a], 30 * DAY_MS);
  for (const { replica } of [a, b]) expect(await replica.get(uuid)).toEqual(entry);
});

test.each(REMOVALS)("removing %s advances modifiedAt of an entry that was created twice", async (_, changes) => {
  const [a, b] = await historyNodes(2);
  const uuid = await a.replica.create(GROUP);
  await b.replica.create(GROUP, { uuid });
  await heal([a, b]);
  for (const { replica } of [a, b]) {
    await replica.modify(uuid, GROUP);
    const { changeId } = await replica.transact((tx) => tx.modify(uuid, changes));
    await heal([a, b]);
    for (const node of [a, b]) expect((await node.replica.get(uuid))?.modifiedAt).toEqual(changeId);
  }
  const entry = await a.replica.get(uuid);
  await elapseAndPurge([a], 30 * DAY_MS);
  for (const { replica } of [a, b]) expect(await replica.get(uuid)).toEqual(entry);
  await expectSound([a, b]);
});

test("concurrent removals by put and modify advance modifiedAt without a conflict", async () => {
  const [a, b] = await historyNodes(2);
  const uuid = await a.replica.create({ name: "admins", note: "temporary", phone: "111" });
  await heal([a, b]);
  await a.replica.modify(uuid, { note: REMOVE });
  b.clock.advance(1);
  const { changeId } = await b.replica.transact((tx) => tx.put(uuid, { name: "admins", note: "temporary" }));
  await heal([a, b]);
  expect((await a.replica.get(uuid))?.modifiedAt).toEqual(changeId);
  expect((await a.replica.conflicts()).conflicts).toEqual([]);
});

test("a revert that only removes a value advances modifiedAt", async () => {
  const [a] = await historyNodes(1);
  const uuid = await a.replica.create({ name: "admins" });
  const mistake = await writeAs(a, "job", (tx) => tx.modify(uuid, { note: "mistake" }));
  a.clock.advance(1_000);
  await a.replica.revert({ transactions: [mistake] });
  expect((await a.replica.get(uuid))?.modifiedAt.ts).toBeGreaterThanOrEqual(a.clock.micros);
});

test("a late write loses to a removal and to a written value, even after the purge", async () => {
  const [a, offline] = await historyNodes(2, { history: false });
  const uuid = await a.replica.create({ phone: "111", email: "a@example.com", role: "user" });
  await heal([a, offline]);
  await offline.replica.modify(uuid, { phone: "222", role: "admin" });
  a.clock.advance(1_000);
  await a.replica.modify(uuid, { phone: REMOVE, email: REMOVE, role: false });
  await elapseAndPurge([a, offline], 12 * DAY_MS);
  await heal([a, offline]);
  for (const { replica } of [a, offline]) expect((await replica.get(uuid))?.attributes).toEqual({ role: false });
});
