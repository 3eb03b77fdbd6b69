// A deleted entry keeps its identity when it is restored, no matter which nodes restore it or when its other writes
// arrive.

import type { Uuid } from "@concordat/crdt";
import { describe, expect, it } from "vitest";
import { defineKinds, REMOVE } from "../index.js";
import { goBack, photographDisk } from "../testing/disks.js";
import { DAY_MS, historyNodes, purgeAfter, writeAs } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { follow, give } from "../testing/sites.js";
import { expectConverged, heal, pullOnce, restart, SCHEMA, type TestNode } from "../testing/test-topology.js";

const JOB = { by: "app job" };
const YEAR_MICROS = 365 * DAY_MS * 1_000;
const FIXED = "00000000-0000-4000-8000-000000000001" as Uuid;

const shown = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;

const conflictsAt = async ({ replica }: TestNode) => (await replica.conflicts()).conflicts;

/** Deletes an entry by mistake, and restores it on two nodes concurrently. */
const restoreTwice = async (a: TestNode, b: TestNode, uuid: Uuid): Promise<void> => {
  await heal([a, b]);
  await writeAs(a, "job", (tx) => tx.delete(uuid));
  await heal([a, b]);
  for (const { replica } of [b, a]) expect(await replica.revert(JOB)).toMatchObject({ returned: 1, skipped: 0 });
};

describe("an entry that two nodes restore", () => {
  it("values removed after two nodes have restored an entry do not reappear", async () => {
    const [a, b] = await historyNodes(2);
    const user = await a.replica.create({ phone: "555", tags: ["admin", "staff"], settings: { beta: true }, hits: 1 });
    await restoreTwice(a, b, user);
    await a.replica.modify(user, { phone: REMOVE, tags: { remove: ["admin"] }, settings: { remove: ["beta"] } });
    await heal([a, b]);
    expect([await shown(b, user), await conflictsAt(b)]).toEqual([{ tags: ["staff"], hits: 1 }, []]);
    await expectConverged([a, b]);
  });

  it("values removed after two nodes have restored an entry do not reappear, even if both had created it", async () => {
    const [a, b] = await historyNodes(2);
    await a.replica.create({ tags: ["admin", "staff"] }, { uuid: FIXED });
    await b.replica.create({ tags: ["admin", "night"] }, { uuid: FIXED });
    for (const { replica } of [a, b]) await replica.modify(FIXED, { hits: { increment: 2 } });
    await restoreTwice(a, b, FIXED);
    await a.replica.modify(FIXED, { tags: { remove: ["admin"] } });
    await heal([a, b]);
    expect([await shown(b, FIXED), await conflictsAt(b)]).toEqual([{ tags: ["night", "staff"], hits: 4 }, []]);
  });

  it.each([
    ["the repeating node", 1, 1],
    ["a third node", 2, 1],
    ["nobody", undefined, 0],
  ])(
    "an entry restored on two nodes can be deleted again, and a concurrent write causes a conflict (writer: %s)",
    async (_, writer, conflicts) => {
      const nodes = await historyNodes(3);
      const [a, b] = nodes;
      const user = await a.replica.create({ name: "Pat", hits: 3 });
      await restoreTwice(a, b, user);
      await pullOnce(nodes[2], b);
      await pullOnce(a, b);
      await a.replica.delete(user);
      if (writer !== undefined) await nodes[writer]?.replica.modify(user, { name: "Sam" });
      await pullOnce(b, nodes[2]);
      await pullOnce(b, a);
      await heal(nodes);
      expect(await shown(b, user)).toBeUndefined();
      expect((await conflictsAt(a)).map(({ kind }) => kind)).toEqual(Array(conflicts).fill("deletion"));
      await expectConverged(nodes);
    },
  );

  it("a node can correct its future timestamps in an entry that two nodes have restored", async () => {
    const [a, b] = await historyNodes(2);
    const user = await a.replica.create({ name: "Pat" });
    await restoreTwice(a, b, user);
    await a.replica.delete(user);
    b.clock.micros += YEAR_MICROS;
    await b.replica.modify(user, { name: "Sam" });
    b.clock.micros -= YEAR_MICROS;
    await pullOnce(b, a);
    await heal([a, b]);
    expect([await shown(b, user), await conflictsAt(b)]).toMatchObject([undefined, [{ kind: "deletion" }]]);
  });

  it("concurrent counter assignments are listed as a conflict in an entry that two nodes have restored", async () => {
    const [a, b] = await historyNodes(2);
    const item = await a.replica.create({ hits: 10, tags: ["x"] });
    await restoreTwice(a, b, item);
    await a.replica.modify(item, { hits: 20, tags: [] });
    b.clock.advance(1_000);
    await b.replica.modify(item, { hits: 30 });
    await heal([a, b]);
    expect(await shown(a, item)).toEqual({ hits: 40 });
    expect(await conflictsAt(a)).toMatchObject([{ kind: "overwrite", attribute: "hits" }]);
  });
});

describe("a late write to a restored entry", () => {
  it("a late write to a restored entry is applied without a second revert, and does not overwrite later edits", async () => {
    const [a, b] = await historyNodes(2);
    const user = await a.replica.create({ status: "open", tags: ["admin", "staff"], hits: 10 });
    await heal([a, b]);
    await writeAs(a, "job", (tx) => tx.delete(user));
    await a.replica.revert(JOB);
    await a.replica.modify(user, { tags: { remove: ["admin"] } });
    await b.replica.modify(user, { status: "paid", hits: { increment: -3 } });
    await heal([a, b]);
    expect([await shown(b, user), await conflictsAt(b)]).toEqual([{ status: "paid", tags: ["staff"], hits: 7 }, []]);
  });

  it("a late write to a restored entry is applied after a purge, and does not revive a removed value", async () => {
    const [a, b] = await historyNodes(2);
    const user = await a.replica.create({ tags: ["admin", "staff"], hits: 10 });
    await heal([a, b]);
    await writeAs(a, "job", (tx) => tx.delete(user));
    await a.replica.revert(JOB);
    await a.replica.modify(user, { tags: { remove: ["admin"] } });
    await b.replica.modify(user, { hits: { increment: -3 } });
    await purgeAfter([a, b], 15 * DAY_MS);
    await heal([a, b]);
    await heal([a, b]);
    expect([await shown(a, user), await conflictsAt(a)]).toEqual([{ tags: ["staff"], hits: 7 }, []]);
    await expectConverged([a, b]);
  });

  it("a restored entry counts each late increment from a site that is catching up", async () => {
    const { hq, north, sync } = await openShops({ attributes: SCHEMA, history: true });
    const stock = await north.replica.create({ hits: 100 }, { uuid: FIXED });
    await sync();
    await writeAs(hq, "job", (tx) => tx.delete(stock));
    await hq.replica.revert(JOB);
    const sell = () => north.replica.modify(stock, { hits: { increment: -1 } });
    for (let round = 0; round < 5; round += 1) {
      await sell();
      await give(north, hq);
      await sell();
      await follow(north, hq);
    }
    await sync();
    expect([(await shown(north, stock))?.hits, await conflictsAt(hq)]).toEqual([90, []]);
  });

  it("a late write from a restored entry's previous area is applied, and leaves the entry in its area", async () => {
    const { hq, north, sync } = await openShops({ attributes: SCHEMA, history: true });
    const order = await north.replica.create({ hits: 10, tags: ["urgent"] });
    await sync();
    await writeAs(hq, "job", (tx) => tx.delete(order));
    await hq.replica.revert(JOB);
    await hq.replica.modify(order, { area: "south", tags: [] });
    await north.replica.modify(order, { hits: { increment: -3 } });
    await sync();
    expect(await conflictsAt(hq)).toEqual([]);
    expect([await shown(hq, order), await shown(north, order)]).toEqual([{ area: "south", hits: 7 }, undefined]);
  });

  it("a concurrent move of a restored entry is applied, and does not block a revert", async () => {
    const { hq, hq2, sync } = await openShops({ attributes: SCHEMA, history: true });
    const order = await hq.replica.create({ area: "north", hits: 10 });
    await sync();
    await hq.replica.revert({ transactions: [await writeAs(hq, "ann", (tx) => tx.delete(order))] });
    await hq2.replica.modify(order, { area: "south" });
    await sync();
    await writeAs(hq, "job", (tx) => tx.modify(order, { hits: { increment: 5 } }));
    expect(await hq.replica.revert(JOB)).toMatchObject({ changed: 1, skipped: 0 });
    expect([await shown(hq, order), await conflictsAt(hq)]).toEqual([{ area: "south", hits: 10 }, []]);
  });

  it.each(["a timestamp correction", "a fork"])(
    "each increment in a restored entry is counted once after %s",
    async (event) => {
      const nodes = await historyNodes(2);
      const [a, first] = nodes;
      const item = await a.replica.create({ hits: 10, tags: ["x"] });
      await heal([a, first]);
      await first.replica.modify(item, { hits: { increment: 1 } });
      await heal([a, first]);
      if (event === "a fork") {
        const photograph = await photographDisk(first);
        await first.replica.create({ title: "only in the first history" });
        await pullOnce(a, first);
        nodes[1] = await goBack(first, photograph);
        first.clock.advance(1_000);
      } else first.clock.micros += YEAR_MICROS;
      const b = nodes[1];
      const { result: created } = await b.replica.transact(
        async (tx) => {
          await tx.modify(item, { hits: { increment: 100 } });
          return tx.create({ hits: 5, tags: ["x"] });
        },
        { by: "clerk" },
      );
      await writeAs(b, "job", (tx) => Promise.all([tx.delete(item), tx.delete(created)]));
      await b.replica.revert(JOB);
      if (event !== "a fork") b.clock.micros -= YEAR_MICROS;
      await a.replica.modify(item, { hits: { increment: 1_000 } });
      const { serverUuid } = b.replica;
      await pullOnce(b, a);
      await heal([a, b]);
      expect(b.replica.serverUuid).not.toBe(serverUuid);
      expect([(await shown(a, item))?.hits, (await shown(a, created))?.hits]).toEqual([1_111, 5]);
      expect(await conflictsAt(a)).toEqual([]);
      await a.replica.revert({ by: "app clerk" });
      expect([(await shown(a, item))?.hits, await shown(a, created)]).toEqual([1_011, undefined]);
    },
  );
});

describe("a restore", () => {
  it("a deleted entry can be restored even if it lacks an attribute that has since become required", async () => {
    const [a] = await historyNodes(1, {
      attributes: {},
      kinds: defineKinds({ product: { name: { type: "string" } } }),
    });
    const tea = await a.replica.create({ kind: "product", name: "Tea" });
    const product = { name: { type: "string" }, unit: { type: "string", required: true } } as const;
    await restart(a, { kinds: defineKinds({ product }) });
    await writeAs(a, "job", (tx) => tx.delete(tea));
    expect(await a.replica.revert(JOB)).toMatchObject({ returned: 1, skipped: 0 });
  });

  it("a site can delete and restore an entry a second time without the history record of the first restore", async () => {
    const { hq, north, sync } = await openShops({ attributes: SCHEMA, history: true });
    const order = await north.replica.create({ hits: 10 });
    await writeAs(north, "first", (tx) => tx.delete(order));
    await sync();
    await hq.replica.revert({ by: "app first" });
    await sync();
    await writeAs(north, "job", (tx) => tx.delete(order));
    for (let run = 0; run < 2; run += 1) await north.replica.revert(JOB);
    expect(await shown(north, order)).toEqual({ area: "north", hits: 10 });
  });

  it.each(["keep-loser", "bring-back"] as const)(
    "restoring an entry with %s also restores the children that were deleted with it",
    async (action) => {
      const kinds = defineKinds({
        order: { status: { type: "string" } },
        line: { order: { reference: "order", required: true, belongs: "cascade" } },
      });
      const [a, b] = await historyNodes(2, { attributes: {}, kinds });
      const order = await a.replica.create({ kind: "order", status: "open" });
      const line = await a.replica.create({ kind: "line", order });
      await heal([a, b]);
      await a.replica.delete(order);
      if (action === "keep-loser") await b.replica.modify(order, { status: "paid" });
      else await b.replica.create({ kind: "line", order });
      await heal([a, b]);
      await a.replica.resolveConflict((await conflictsAt(a))[0]?.id ?? "", { action });
      expect((await shown(a, order))?.status).toBe(action === "keep-loser" ? "paid" : "open");
      expect([(await shown(a, line))?.order, await conflictsAt(a)]).toEqual([order, []]);
    },
  );
});

it("a write to an entry that two nodes have restored survives further deletions and restores", async () => {
  const [a, b] = await historyNodes(2);
  const remove = (node: TestNode): Promise<string> => writeAs(node, "job", (tx) => tx.delete(uuid));
  const uuid = await a.replica.create({ tags: ["old"], hits: 1 });
  const first = await remove(a);
  await heal([a, b]);
  a.clock.advance(1);
  for (const { replica } of [b, a]) await replica.revert({ transactions: [first] });
  await heal([a, b]);

  await a.replica.modify(uuid, { tags: { add: ["new"] }, hits: { increment: 1 } });
  const second = await remove(a);
  b.clock.advance(2);
  await b.replica.revert({ transactions: [await remove(b)] });
  const third = await remove(b);
  await heal([a, b]);
  await a.replica.revert({ transactions: [second, third] });
  await heal([a, b]);
  expect((await b.replica.get(uuid))?.attributes).toEqual({ tags: ["new", "old"], hits: 2 });
});

it("a restored entry keeps its past if one transaction deletes the entry and creates it again", async () => {
  const [a] = await historyNodes(1);
  const tea = await a.replica.create({ name: "Tea", price: 1 });
  const passTime = (): { ts: number } => {
    a.clock.advance(1_000);
    return { ts: a.clock.micros - 500_000 };
  };
  await writeAs(a, "job", (tx) => tx.delete(tea));
  const deleted = passTime();
  await a.replica.revert(JOB);
  const restored = passTime();
  await writeAs(a, "clerk", (tx) => tx.modify(tea, { price: 2 }));
  const modified = passTime();
  await writeAs(a, "typo", async (tx) => {
    await tx.delete(tea);
    await tx.create({ name: "Coffee" }, { uuid: tea, again: true });
  });

  const past = await Promise.all([deleted, restored, modified].map((at) => a.replica.get(tea, { at })));
  expect(past.map((one) => one?.attributes)).toEqual([undefined, { name: "Tea", price: 1 }, { name: "Tea", price: 2 }]);
  expect(await a.replica.revert({ by: "app typo" })).toMatchObject({ changed: 1, skipped: 0 });
  expect(await shown(a, tea)).toEqual({ name: "Tea", price: 2 });
  expect(await a.replica.revert({ by: "app clerk" })).toMatchObject({ changed: 1, skipped: 0 });
  expect(await shown(a, tea)).toEqual({ name: "Tea", price: 1 });
});

it("two concurrent deletions can be reverted one by one, although a concurrent write has lost to them", async () => {
  const [a, b, c] = await historyNodes(3);
  const tea = await a.replica.create({ name: "Tea", price: 1 });
  await heal([a, b, c]);
  for (const [at, { clock }] of [a, b, c].entries()) clock.advance(1_000 * (at + 1));
  await writeAs(a, "job", (tx) => tx.delete(tea));
  await writeAs(b, "typo", (tx) => tx.delete(tea));
  await writeAs(c, "clerk", (tx) => tx.modify(tea, { price: 2 }));
  await heal([a, b, c]);

  expect(await a.replica.revert({ by: "app typo" })).toMatchObject({ returned: 0 });
  expect(await a.replica.revert(JOB)).toMatchObject({ returned: 1, skipped: 0 });
  expect(await shown(a, tea)).toEqual({ name: "Tea", price: 2 });
});

it("an increment that was reverted in a deleted entry stays reverted if the restore is reverted too", async () => {
  const [a, b] = await historyNodes(2);
  const tea = await a.replica.create({ name: "Tea", hits: 6 });
  await heal([a, b]);
  await writeAs(a, "job", (tx) => tx.delete(tea));
  b.clock.advance(1_000);
  await writeAs(b, "typo", (tx) => tx.modify(tea, { hits: { increment: 2 } }));
  await heal([a, b]);
  await a.replica.revert({ by: "app typo" });
  const { revert } = await a.replica.revert(JOB);
  await writeAs(a, "clerk", (tx) => tx.modify(tea, { hits: { increment: 8 } }));

  expect(await a.replica.revert({ transactions: [revert?.id ?? ""] })).toMatchObject({ skipped: 1 });
  expect(await shown(a, tea)).toEqual({ name: "Tea", hits: 14 });
});
