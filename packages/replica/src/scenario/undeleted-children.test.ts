/* Undeleting a parent restores the children that were deleted with it, even if history is disabled. */

import type { Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { defineKinds } from "../index.js";
import { historyNodes } from "../testing/history-nodes.js";
import { expectConverged, heal } from "../testing/test-topology.js";

const kinds = defineKinds({
  order: { status: { type: "string" } },
  line: { order: { reference: "order", required: true, belongs: "cascade" }, note: { type: "string" } },
  discount: { line: { reference: "line", required: true, belongs: "cascade" } },
});

test("keep-loser restores the descendants of each undeleted order, and no other entries", async () => {
  const [a, b] = await historyNodes(2, { history: false, attributes: {}, kinds });
  const createFamily = async (): Promise<[Uuid, Uuid, Uuid]> => {
    const order = await a.replica.create({ kind: "order", status: "open" });
    const line = await a.replica.create({ kind: "line", order, note: "gift" });
    return [order, line, await a.replica.create({ kind: "discount", line })];
  };
  const [first, second, unpaid] = [await createFamily(), await createFamily(), await createFamily()];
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
