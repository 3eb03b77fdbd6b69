/* Undeleting a parent restores the children that were deleted with it, even if history is disabled. */

import type { Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { undelete } from "../conflict/undelete.js";
import { defineKinds, type Replica } from "../index.js";
import { prepareUndelete } from "../internals/prepare-undelete.js";
import { historyNodes } from "../testing/history-nodes.js";
import { expectConverged, heal } from "../testing/test-topology.js";

const kinds = defineKinds({
  order: { status: { type: "string" } },
  line: {
    order: { reference: "order", required: true, belongs: "cascade" },
    note: { type: "string" },
    code: { type: "string", unique: true },
  },
  discount: { line: { reference: "line", required: true, belongs: "cascade" } },
});

test("keep-loser restores the descendants of each undeleted order, and no other entries", async () => {
  const [a, b] = await historyNodes(2, { history: false, attributes: {}, kinds });
  const [first, second, unpaid] = [
    await createFamily(a.replica),
    await createFamily(a.replica),
    await createFamily(a.replica),
  ];
  await a.replica.delete(await a.replica.create({ kind: "line", order: first[0] }));
  // The purge index lists this line under its removal, which is earlier than its deletion.
  await a.replica.modify(first[1], { note: undefined });
  await heal([a, b]);
  await a.replica.transact(async (tx) => {
    for (const [order] of [first, second, unpaid]) await tx.delete(order);
  });
  for (const [order] of [first, second]) await b.replica.modify(order, { status: "paid" });
  await heal([a, b]);

  const [conflict] = (await b.replica.conflicts()).conflicts;
  await b.replica.resolveConflict(conflict?.cause as string, { action: "keep-loser" });
  await heal([a, b]);
  await expectConverged([a, b]);
  expect((await a.replica.list()).entries.map(({ uuid }) => uuid)).toEqual([...first, ...second].sort());
});

const createFamily = async (replica: Pick<Replica, "create">): Promise<[Uuid, Uuid, Uuid]> => {
  const order = await replica.create({ kind: "order", status: "open" });
  const line = await replica.create({ kind: "line", order, note: "gift" });
  return [order, line, await replica.create({ kind: "discount", line })];
};

const listUuids = async (replica: Replica): Promise<Uuid[]> => (await replica.list()).entries.map(({ uuid }) => uuid);

test.for(["order", "line", "discount", "order line", "order discount", "line discount"])(
  "undelete restores all descendants if the history has excluded %j",
  async (excluded) => {
    const [{ replica }] = await historyNodes(1, { history: true, attributes: {}, kinds });
    await replica.setHistory({ excludedKinds: excluded.split(" ") });
    const [family, other] = [
      await createFamily(replica),
      await replica.create({ kind: "line", order: crypto.randomUUID() }),
    ];
    await replica.transact(async (tx) => {
      await tx.delete(family[0]);
      await tx.modify(other, { note: "in the same transaction" });
    });
    await replica.setHistory({ excludedKinds: [] });
    await replica.transact((tx) => undelete(tx, family[0]));
    expect(await listUuids(replica)).toEqual([...family, other].sort());
  },
);

test.for([true, false])(
  "undelete restores a child whose update has lost to the deletion (history: %s)",
  async (history) => {
    const [a, b] = await historyNodes(2, { history, attributes: {}, kinds });
    const family = await createFamily(a.replica);
    await heal([a, b]);
    await a.replica.delete(family[0]);
    await b.replica.modify(family[1], { note: "wrapped" });
    await heal([a, b]);
    await a.replica.transact((tx) => undelete(tx, family[0]));
    expect(await listUuids(a.replica)).toEqual(family.toSorted());
  },
);

test("undelete restores children that had the same unique value when they were deleted", async () => {
  const [a, b] = await historyNodes(2, { history: false, attributes: {}, kinds });
  const order = await a.replica.create({ kind: "order" });
  await heal([a, b]);
  for (const { replica } of [a, b]) await replica.create({ kind: "line", order, code: "A" });
  await heal([a, b]);
  await a.replica.delete(order);
  await a.replica.transact((tx) => undelete(tx, order));
  expect(await a.replica.count()).toBe(3);
});

test("a prepared undelete finds the children that arrive before its transaction starts", async () => {
  const [a, b] = await historyNodes(2, { history: false, attributes: {}, kinds });
  const [family, other] = [await createFamily(a.replica), await createFamily(a.replica)];
  await heal([a, b]);
  // The deletion that arrives later is the earlier one, so the search has already passed its time.
  await b.replica.delete(other[0]);
  a.clock.micros = b.clock.micros + 1_000_000;
  await a.replica.delete(family[0]);
  const continueSearch = await prepareUndelete(a.replica, [family[0], other[0]]);
  await heal([a, b]);
  await a.replica.transact(async (tx) => {
    await continueSearch(tx);
    for (const [order] of [family, other]) await undelete(tx, order);
  });
  expect(await listUuids(a.replica)).toEqual([...family, ...other].sort());
});
