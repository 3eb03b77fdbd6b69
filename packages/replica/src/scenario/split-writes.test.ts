/*
 * Two nodes create the same entry. One node then changes it, while a third node, which has only the first creation,
 * deletes it. See packages/crdt/src/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { DAY_MS, elapseAndPurge, historyNodes } from "../testing/history-nodes.js";
import { expectConverged, heal, pullOnce, SCHEMA, type TestNode } from "../testing/test-topology.js";

const TEA = "00000000-0000-4000-8000-000000000001" as Uuid;
const BEFORE = { price: 480, note: "old", tags: ["old"], settings: { size: 1 } };
const AFTER = { price: 500, note: "new", tags: ["new"], settings: { size: 2 } };

/**
 * Returns three nodes. The first two have the write, and the third has the deletion.
 *
 * @param deleted The attributes that the third node writes just before it deletes the entry.
 */
const splitWrite = async (deleted = BEFORE): Promise<[TestNode, TestNode, TestNode]> => {
  const [a, b, c] = await historyNodes(3, { history: false, attributes: { ...SCHEMA, price: { required: true } } });
  await a.replica.transact((tx) => tx.put(TEA, BEFORE));
  await pullOnce(c, a);
  b.clock.advance(1);
  await b.replica.transact((tx) => tx.put(TEA, BEFORE));
  await heal([a, b]);
  await a.replica.transact((tx) => tx.put(TEA, AFTER));
  await heal([a, b]);
  if (deleted !== BEFORE) {
    c.clock.advance(1_000);
    await c.replica.transact((tx) => tx.put(TEA, deleted));
  }
  await c.replica.delete(TEA);
  return [a, b, c];
};

const expectAtRest = async (nodes: readonly TestNode[], attributes: object | undefined): Promise<void> => {
  await heal(nodes);
  const tokens = nodes.map(({ replica }) => replica.token());
  await heal(nodes);
  expect(nodes.map(({ replica }) => replica.token())).toEqual(tokens);
  await expectConverged(nodes);
  for (const { replica } of nodes) expect((await replica.get(TEA))?.attributes).toEqual(attributes);
};

test.each(["keep-winner", "keep-loser"] as const)(
  "the entry has the written values before and after %s",
  async (action) => {
    const nodes = await splitWrite();
    const [{ replica }] = nodes;
    await expectAtRest(nodes, AFTER);
    const [conflict] = (await replica.conflicts()).conflicts;
    expect(conflict?.message).toContain("The entry still exists");
    await replica.resolveConflict(conflict?.id as string, { action });
    await expectAtRest(nodes, AFTER);
    expect((await replica.conflicts()).conflicts).toEqual([]);
  },
);

test("a repair does not copy the later values that the deleting node had written and deleted", async () => {
  const nodes = await splitWrite({ price: 1, note: "deleted", tags: ["deleted"], settings: { size: 3 } });
  await expectAtRest(nodes, AFTER);
});

test("two disconnected nodes that make the same repair come to rest without a further conflict", async () => {
  const [a, b, c] = await splitWrite();
  for (const node of [a, b]) {
    await pullOnce(node, c);
    expect((await node.replica.get(TEA))?.attributes).toEqual(AFTER);
  }
  await expectAtRest([a, b, c], AFTER);
  expect((await c.replica.conflicts()).conflicts.map(({ kind }) => kind)).toEqual(["deletion"]);
});

test("values that are removed after the repair stay removed, even after a purge", async () => {
  const nodes = await splitWrite();
  await expectAtRest(nodes, AFTER);
  await nodes[0].replica.transact((tx) => tx.put(TEA, { price: 510 }));
  await expectAtRest(nodes, { price: 510 });
  await elapseAndPurge(nodes, 30 * DAY_MS);
  await nodes[1].replica.modify(TEA, { price: 520 });
  await expectAtRest(nodes, { price: 520 });
});

test("a required value returns even if the deletion arrives after the purge", async () => {
  const [a, b, c] = await splitWrite();
  await elapseAndPurge([a, b], 30 * DAY_MS);
  c.clock.micros = a.clock.micros;
  await expectAtRest([a, b, c], { price: 500, note: "new", tags: ["new"] });
});
