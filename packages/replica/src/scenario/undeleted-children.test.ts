/* Undeleting a parent restores the children that were deleted with it, even if history is disabled. */

import type { Uuid } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { undelete } from "../conflict/undelete.js";
import { defineKinds, REMOVE, type Replica } from "../index.js";
import { prepareUndelete } from "../internals/prepare-undelete.js";
import { DAY_MS, elapseAndPurge, historyNodes } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { expectConverged, heal, pullOnce } from "../testing/test-topology.js";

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
  await a.replica.modify(first[1], { note: REMOVE });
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

const AREA_KINDS = defineKinds({
  order: { area: { type: "string" }, status: { type: "string" } },
  line: { area: { type: "string" }, order: { reference: "order", required: true, belongs: "cascade" } },
});

describe("a deletion conflict that outlasts the purge", () => {
  /** Deletes two orders in one transaction, while the second node marks the first order as paid. */
  const deleteTwoOrders = async () => {
    const [a, b] = await historyNodes(2, { attributes: {}, kinds });
    const [paid, unpaid] = [await createFamily(a.replica), await createFamily(a.replica)];
    const cancelled = await a.replica.create({ kind: "line", order: paid[0] });
    await a.replica.delete(cancelled);
    await heal([a, b]);
    await a.replica.transact(async (tx) => {
      for (const [order] of [paid, unpaid]) await tx.delete(order);
    });
    await b.replica.modify(paid[0], { status: "paid" });
    await heal([a, b]);
    b.clock.advance(30 * DAY_MS);
    a.clock.advance(30 * DAY_MS);
    await heal([a, b]);
    // The second node follows its supplier's purge, instead of purging by itself.
    await outcomeOf(a.replica.purge());
    await a.replica.delete(await a.replica.create({ kind: "order" }));
    await pullOnce(b, a);
    const id = (await b.replica.conflicts()).conflicts[0]?.id as string;
    return { a, b, id, others: [...unpaid, cancelled], paid };
  };

  const expectPurged = async (replica: Replica, uuids: readonly Uuid[]): Promise<void> => {
    for (const uuid of uuids)
      await expect(replica.transact((tx) => undelete(tx, uuid))).rejects.toMatchObject({ code: "entry_not_found" });
  };

  test.for(["keep-loser", "undelete"] as const)("%s restores the parent with its descendants", async (action) => {
    const { a, b, id, others, paid } = await deleteTwoOrders();
    if (action === "keep-loser") await b.replica.resolveConflict(id, { action });
    else await a.replica.transact((tx) => undelete(tx, paid[0]));
    await heal([a, b]);
    await expectConverged([a, b]);
    for (const { replica } of [a, b]) {
      expect(await listUuids(replica)).toEqual(paid.toSorted());
      await expectPurged(replica, others);
    }
  });

  test("a site keeps the descendants too", async () => {
    const { hq, hq2, north, south, sync } = await openShops({ kinds: AREA_KINDS });
    const order = await north.replica.create({ kind: "order", area: "north" });
    const line = await north.replica.create({ kind: "line", order });
    const unpaid = await north.replica.create({ kind: "order", area: "north" });
    await sync();
    await hq.replica.transact(async (tx) => {
      for (const uuid of [order, unpaid]) await tx.delete(uuid);
    });
    await north.replica.modify(order, { status: "paid" });
    await sync();
    for (const { clock } of [hq, hq2, north, south]) clock.micros += 30 * DAY_MS * 1_000;
    await sync();
    await outcomeOf(hq.replica.purge());
    await hq.replica.create({ kind: "order", area: "north" });
    await sync();
    await expectPurged(north.replica, [unpaid]);
    await north.replica.transact((tx) => undelete(tx, order));
    await sync();
    for (const { replica } of [hq, hq2, north]) expect(await replica.get(line)).toBeDefined();
  });

  test("the descendants are purged together with the confirmed deletion", async () => {
    const { a, b, id, paid } = await deleteTwoOrders();
    await b.replica.resolveConflict(id, { action: "keep-winner" });
    await heal([a, b]);
    await elapseAndPurge([a, b], 8 * DAY_MS);
    for (const { replica } of [a, b]) await expectPurged(replica, paid);
  });
});

describe("a child whose deletion is confirmed without a history record", () => {
  const confirmDeletion = async (isExcluded: boolean) => {
    const [a, b] = await historyNodes(2, { attributes: {}, kinds });
    const [order, line] = await createFamily(a.replica);
    const other = await a.replica.create({ kind: "line", order });
    await heal([a, b]);
    await a.replica.delete(order);
    await b.replica.modify(line, { note: "wrapped" });
    await heal([a, b]);
    await a.replica.setHistory(isExcluded ? { excludedKinds: ["line"] } : { enabled: false });
    const id = (await a.replica.conflicts()).conflicts[0]?.id as string;
    await a.replica.resolveConflict(id, { action: "keep-winner" });
    return { a, b, id, line, order, other };
  };

  test.for([true, false])("stays deleted when its parent is undeleted (kind excluded: %s)", async (isExcluded) => {
    const { a, b, order, other } = await confirmDeletion(isExcluded);
    await heal([a, b]);
    await b.replica.transact((tx) => undelete(tx, order));
    await heal([a, b]);
    await expectConverged([a, b]);
    expect(await listUuids(a.replica)).toEqual([order, other].sort());
  });

  test("stays deleted after a concurrent keep-loser, which is listed and can be repeated", async () => {
    const { a, b, id, line } = await confirmDeletion(true);
    await b.replica.resolveConflict(id, { action: "keep-loser" });
    await heal([a, b]);
    await expectConverged([a, b]);
    expect(await a.replica.get(line)).toBeUndefined();
    await a.replica.resolveConflict(id, { action: "keep-loser" });
    expect((await a.replica.get(line))?.attributes.note).toBe("wrapped");
  });
});

describe.each([true, false])("a parent whose deletion is confirmed (history: %s)", (history) => {
  /** Deletes an order, one of whose lines was cancelled before, while two other nodes update the order. */
  const deleteOrder = async () => {
    const nodes = await historyNodes(3, { attributes: {}, history, kinds });
    const [a, b, c] = nodes;
    const family = await createFamily(a.replica);
    const [order] = family;
    await a.replica.delete(await a.replica.create({ kind: "line", order }));
    await heal(nodes);
    await a.replica.delete(order);
    for (const { name, replica } of [b, c]) await replica.modify(order, { status: name });
    const expectUndeleted = async (): Promise<void> => {
      await heal(nodes);
      await c.replica.transact((tx) => undelete(tx, order));
      await heal(nodes);
      await expectConverged(nodes);
      expect(await listUuids(a.replica)).toEqual(family.toSorted());
      expect((await a.replica.conflicts()).conflicts.filter(({ kind }) => kind !== "overwrite")).toEqual([]);
    };
    return { a, b, c, expectUndeleted, family, nodes };
  };

  const resolve = async (replica: Replica, action: "keep-winner" | "keep-loser" = "keep-winner"): Promise<void> => {
    await replica.resolveConflict((await replica.conflicts()).conflicts[0]?.id as string, { action });
  };

  test.for(["a", "b", "a b"])("is undeleted with its descendants (confirmed on %s)", async (names) => {
    const { expectUndeleted, nodes } = await deleteOrder();
    await heal(nodes);
    for (const { name, replica } of nodes) if (names.includes(name)) await resolve(replica);
    await expectUndeleted();
  });

  test("is restored with its descendants by keep-loser for a later conflict", async () => {
    const { a, b, family, nodes } = await deleteOrder();
    await heal([a, b]);
    await resolve(a.replica);
    await heal(nodes);
    await resolve(b.replica, "keep-loser");
    await heal(nodes);
    await expectConverged(nodes);
    expect(await listUuids(a.replica)).toEqual(family.toSorted());
  });

  test("is undeleted with its descendants after a second confirmation", async () => {
    const { a, b, expectUndeleted, nodes } = await deleteOrder();
    await heal([a, b]);
    await resolve(a.replica);
    await heal(nodes);
    await resolve(b.replica);
    await expectUndeleted();
  });

  test("keeps its descendants until the confirmation is purged", async () => {
    const { a, expectUndeleted, nodes } = await deleteOrder();
    await heal(nodes);
    await elapseAndPurge(nodes, 6 * DAY_MS);
    await resolve(a.replica);
    await heal(nodes);
    await elapseAndPurge(nodes, 6 * DAY_MS);
    await expectUndeleted();
  });

  test("is restored with its descendants by a concurrent keep-loser", async () => {
    const { a, b, expectUndeleted, nodes } = await deleteOrder();
    await heal(nodes);
    await resolve(a.replica);
    await resolve(b.replica, "keep-loser");
    await expectUndeleted();
  });

  test("is undeleted with its descendants if a site has confirmed the deletion", async () => {
    const { hq, north, sync } = await openShops({ history, kinds: AREA_KINDS });
    const order = await north.replica.create({ kind: "order", area: "north" });
    const line = await north.replica.create({ kind: "line", order });
    await sync();
    await hq.replica.delete(order);
    await north.replica.modify(order, { status: "paid" });
    await sync();
    await resolve(north.replica);
    await sync();
    expect((await hq.replica.conflicts()).conflicts).toEqual([]);
    await hq.replica.transact((tx) => undelete(tx, order));
    await sync();
    expect(await listUuids(north.replica)).toEqual([order, line].sort());
  });
});
