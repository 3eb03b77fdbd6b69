// A revert either undoes everything, or reports what it skipped. It skips changes when history records are missing, and
// when entries depend on each other.

import type { Uuid } from "@concordat/crdt";
import { describe, expect, it, vi } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { WriteBatch } from "../batch/write-batch.js";
import { defineKinds, type ReplicaOptions } from "../index.js";
import { DAY_MS, historyNodes, purgeAfter, writeAs } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { rightsOf } from "../testing/sites.js";
import { heal, refreshFrom, SCHEMA, type TestNode } from "../testing/test-topology.js";

const JOB = { by: "app job" };
const FIXED = "00000000-0000-4000-8000-000000000001" as Uuid;

const FAMILY = defineKinds({
  order: {
    area: { type: "string", fixed: false },
    number: { type: "integer", unique: true },
    status: { type: "string" },
  },
  line: {
    area: { type: "string", fixed: false },
    order: { reference: "order", required: true, belongs: "cascade" },
    sku: { type: "string", unique: true },
    quantity: { type: "integer" },
  },
});

const open = (options = {}) => openShops({ attributes: SCHEMA, history: true, ...options });

const shown = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;

/** Advances the clocks of `nodes` by one second, and returns the midpoint of that second. */
const pause = (...nodes: TestNode[]): { ts: number } => {
  for (const { clock } of nodes) clock.micros += 1_000_000;
  return { ts: (nodes[0] as TestNode).clock.micros - 500_000 };
};

describe("a counter that was corrected manually", () => {
  it("a revert on a site skips a manually corrected counter if the site has no record of the correction", async () => {
    const { hq, north, sync } = await open();
    const stock = await north.replica.create({ hits: 10 });
    await writeAs(north, "job", (tx) => tx.modify(stock, { hits: { increment: 100 } }));
    await sync();
    await hq.replica.modify(stock, { hits: 10 });
    await sync();
    expect(await north.replica.revert(JOB)).toMatchObject({ skippedEntries: [{ attributes: ["hits"] }] });
    expect((await shown(north, stock))?.hits).toBe(10);
  });

  /**
   * Corrects an erroneous increment on `a`, and reverts the same increment on `b`, in the given order and without
   * replicating in between.
   */
  const correctTwice = async (first: "correction" | "revert", options: { again?: true }, amount: object) => {
    const [a, b] = await historyNodes(2);
    const stock = await a.replica.create({ hits: 10 }, { uuid: FIXED, ...options });
    await writeAs(a, "job", (tx) => tx.modify(stock, { hits: amount as { increment: number } }));
    await heal([a, b]);
    pause(first === "correction" ? b : a);
    await a.replica.modify(stock, { hits: 10 });
    await b.replica.revert(JOB);
    await heal([a, b]);
    return [a, b] as const;
  };

  it.each([
    ["correction", {}, { increment: 100 }],
    ["revert", {}, { increment: 100 }],
    ["revert", { again: true }, { increment: 100 }],
    ["revert", {}, { by: "till", step: 1, total: 100 }],
  ] as const)(
    "a manual counter correction and a concurrent revert are listed as a conflict (%s first, %j, %j)",
    async (first, options, amount) => {
      const [a, b] = await correctTwice(first, options, amount);
      const { conflicts } = await b.replica.conflicts();
      expect(conflicts).toMatchObject([{ attribute: "hits", winner: { value: -90 }, losers: [{ value: 10 }] }]);
      await a.replica.resolveConflict(conflicts[0]?.id ?? "", { action: "keep-loser" });
      await a.replica.revert(JOB);
      expect([await shown(a, FIXED), (await a.replica.conflicts()).conflicts]).toEqual([{ hits: 10 }, []]);
    },
  );

  it("rerunning a revert repairs a counter that another node corrected concurrently with the first run", async () => {
    const [a] = await correctTwice("correction", {}, { increment: 100 });
    for (let run = 0; run < 2; run += 1) await a.replica.revert(JOB);
    expect([await shown(a, FIXED), (await a.replica.conflicts()).conflicts]).toEqual([{ hits: 10 }, []]);
  });

  it("reverting an increment does not conflict with a counter correction that had not seen the increment", async () => {
    const [a, b] = await historyNodes(2);
    const stock = await a.replica.create({ hits: 10 });
    await heal([a, b]);
    await writeAs(b, "job", (tx) => tx.modify(stock, { hits: { increment: 100 } }));
    pause(a, b);
    await a.replica.modify(stock, { hits: { increment: -1 } });
    await a.replica.modify(stock, { hits: 12 });
    pause(b);
    await b.replica.revert(JOB);
    await heal([a, b]);
    await a.replica.revert(JOB);
    expect([await shown(a, stock), (await a.replica.conflicts()).conflicts]).toEqual([{ hits: 12 }, []]);
  });
});

describe("a write that is missing from the history", () => {
  it("a revert reports a write as unrecorded if a site made it while moving the entry to another area", async () => {
    const { hq, north, sync } = await open();
    const order = await north.replica.create({ status: "open" });
    const at = pause(north, hq);
    await writeAs(north, "job", (tx) => tx.modify(order, { area: "south", status: "cancelled" }));
    await sync();
    expect(await hq.replica.get(order, { at })).toMatchObject({ isComplete: false });
    const outcome = await hq.replica.revert(JOB);
    expect(outcome).toMatchObject({ changed: 1, skippedEntries: [{ reason: "unrecorded", attributes: ["status"] }] });
  });

  it("a revert reports a write as unrecorded if history is disabled for the attribute", async () => {
    const [a] = await historyNodes(1, { attributes: { password: { history: false } } });
    const user = await a.replica.create({ name: "Pat", password: "old" });
    await writeAs(a, "job", (tx) => tx.modify(user, { name: "Sam", password: "new" }));
    const outcome = await a.replica.revert(JOB);
    expect(outcome).toMatchObject({ changed: 1, skippedEntries: [{ reason: "unrecorded", attributes: ["password"] }] });
  });

  it("a point-in-time read is incomplete if the entry was recreated concurrently with another node's write", async () => {
    const [a, b] = await historyNodes(2);
    const stock = await a.replica.create({ hits: 10 });
    await heal([a, b]);
    const at = pause(a, b);
    await a.replica.delete(stock);
    await b.replica.modify(stock, { hits: { increment: -3 } });
    pause(a);
    await a.replica.create({ hits: 50 }, { uuid: stock, again: true });
    await heal([a, b]);
    expect(await a.replica.get(stock, { at })).toMatchObject({ isComplete: false });
  });

  it("a revert restores a set element even if a later transaction added it and removed it again", async () => {
    const [a] = await historyNodes(1);
    const user = await a.replica.create({ tags: ["staff"] });
    await writeAs(a, "job", (tx) => tx.modify(user, { tags: ["guest"] }));
    await writeAs(a, "job", async (tx) => {
      await tx.modify(user, { tags: { add: ["staff"] } });
      await tx.modify(user, { tags: ["visitor"] });
    });
    expect(await a.replica.revert(JOB)).toMatchObject({ changed: 1, skipped: 0 });
    expect(await shown(a, user)).toEqual({ tags: ["staff"] });
  });
});

describe("an entry that has moved", () => {
  it("a site's writes can be reverted after the entry moves to another area, even if it moved with its parent", async () => {
    const { hq, north, sync } = await open({ attributes: {}, kinds: FAMILY });
    const order = await north.replica.create({ kind: "order", status: "open" });
    const line = await north.replica.create({ kind: "line", order, quantity: 1 });
    await writeAs(north, "job", async (tx) => {
      await tx.modify(order, { status: "void" });
      await tx.modify(line, { quantity: 100 });
    });
    await north.replica.modify(order, { area: "south" });
    await sync();
    expect(await hq.replica.revert(JOB)).toMatchObject({ changed: 2, skipped: 0 });
    expect(await shown(hq, line)).toMatchObject({ area: "south", quantity: 1 });
  });

  it("a full node ignores a site's history for an entry that changed area before the site joined", async () => {
    const rights = (site: TestNode) => ({ ...rightsOf(site), sinceMs: site.clock.micros / 1_000 + DAY_MS });
    const { hq, north, sync } = await open({ rights });
    const order = await north.replica.create({ quantity: 1 });
    await writeAs(north, "job", (tx) => tx.modify(order, { quantity: 9 }));
    await north.replica.modify(order, { area: "south" });
    await sync();
    expect(await hq.replica.revert(JOB)).toMatchObject({ changed: 0, skippedEntries: [{ reason: "unrecorded" }] });
  });

  it("a revert moves an entry back to its previous area, even if two nodes had created its UUID", async () => {
    const { hq, hq2, sync } = await open();
    for (const { replica } of [hq, hq2]) await replica.create({ area: "north" }, { uuid: FIXED });
    await sync();
    await writeAs(hq, "job", (tx) => tx.modify(FIXED, { area: "south" }));
    await hq.replica.revert(JOB);
    expect(await shown(hq, FIXED)).toEqual({ area: "north" });
  });
});

describe("a revert that extends beyond the retained history", () => {
  const SMALL: Partial<ReplicaOptions> = { history: { bytesMax: 8_000 } };

  /** Writes until the oldest records are trimmed. The last transaction also changes a new entry. */
  const runLongJob = async (node: TestNode, ...others: TestNode[]) => {
    const [priced, counted, untouched] = [
      await node.replica.create({ price: 480 }),
      await node.replica.create({ hits: 100 }),
      await node.replica.create({ price: 9 }),
    ];
    const since = pause(node, ...others);
    for (let round = 0; round < 12; round += 1)
      await writeAs(node, "job", async (tx) => {
        await tx.modify(priced, { price: round, text: String(round).padEnd(500) });
        await tx.modify(counted, { hits: { increment: -1 } });
      });
    await outcomeOf(node.replica.purge());
    const added = await node.replica.create({ hits: 5 });
    await writeAs(node, "job", async (tx) => {
      await tx.modify(untouched, { price: 0 });
      await tx.modify(added, { hits: { increment: 1 } });
    });
    return { since, declined: [counted, priced].map((uuid) => ({ uuid, reason: "unrecorded" })) };
  };

  it("a revert reports trimmed history, and skips only the entries that may have unrecorded writes", async () => {
    const [a] = await historyNodes(1, SMALL);
    const { since, declined } = await runLongJob(a);
    const plan = await a.replica.revert({ ...JOB, since }, { dryRun: true });
    expect(plan).toMatchObject({ changed: 2, skippedEntries: declined });
    expect(plan.recordsSince?.ts).toBeGreaterThan(since.ts);
    // The CLI confirms a planned revert by sending the same filter again, together with the transaction IDs.
    const outcome = await a.replica.revert({ ...JOB, since, transactions: plan.transactions.map(({ id }) => id) });
    expect(outcome).toMatchObject({ changed: 2, skippedEntries: declined, recordsSince: plan.recordsSince });
    const later = await a.replica.revert({ ...JOB, since: plan.recordsSince ?? since });
    expect([later.recordsSince, later.changed, later.skipped]).toEqual([undefined, 2, 0]);
  });

  it("a revert reports trimmed history even on a node that was refreshed after the history was trimmed", async () => {
    const [a, b] = await historyNodes(2, SMALL);
    const { since, declined } = await runLongJob(a, b);
    await refreshFrom(b, a);
    expect(await b.replica.revert({ ...JOB, since })).toMatchObject({ skippedEntries: declined, recordsSince: {} });
  });

  it("both a site and its full node report history that the site trimmed while offline", async () => {
    const { hq, north, sync } = await open(SMALL);
    await hq.replica.create({ area: "all" });
    await sync();
    const { since, declined } = await runLongJob(north, hq);
    await outcomeOf(north.replica.purge());
    expect(north.replica.status().history?.bytes).toBeLessThanOrEqual(8_000);
    await hq.replica.setHistory({ bytesMax: 1_000_000 });
    await sync();
    for (const { replica } of [north, hq]) {
      const plan = await replica.revert({ ...JOB, since }, { dryRun: true });
      expect(plan).toMatchObject({ changed: 2, skippedEntries: declined, recordsSince: {} });
    }
  });

  it("a revert reports missing history if records have expired, or if history was turned off", async () => {
    const [a] = await historyNodes(1);
    const tea = await a.replica.create({ price: 480 });
    const recordsSince = async (since: { ts: number }) =>
      (await a.replica.revert({ ...JOB, since }, { dryRun: true })).recordsSince;
    const beforeExpiry = pause(a);
    await purgeAfter([a], 8 * DAY_MS);
    const whileOn = pause(a);
    expect([await recordsSince(beforeExpiry), await recordsSince(whileOn)]).toEqual([expect.anything(), undefined]);
    await a.replica.setHistory({ enabled: false });
    await a.replica.modify(tea, { price: 1 });
    await a.replica.setHistory({ enabled: true });
    expect([await recordsSince(whileOn), await recordsSince(pause(a))]).toEqual([expect.anything(), undefined]);
  });

  it("a revert does not report missing history if the cluster's history is complete, even on a new node", async () => {
    const [a, b] = await historyNodes(2);
    const tea = await a.replica.create({ price: 480, hits: 10 });
    await writeAs(a, "job", (tx) => tx.modify(tea, { price: 0, hits: { increment: 5 } }));
    await refreshFrom(b, a);
    for (const { clock, replica } of [a, b]) {
      const { recordsSince, changed, skipped } = await replica.revert({
        ...JOB,
        since: { ts: clock.micros - 3_600e6 },
      });
      expect([recordsSince, changed, skipped]).toEqual([undefined, 1, 0]);
    }
  });
});

describe("a parent and its children", () => {
  const openFamily = async (by: string, history: ReplicaOptions["history"] = true) => {
    const [a] = await historyNodes(1, { attributes: {}, kinds: FAMILY, history });
    const create = async (tx: Pick<TestNode["replica"], "create">): Promise<[Uuid, Uuid]> => {
      const order = await tx.create({ kind: "order", number: 1 });
      return [order, await tx.create({ kind: "line", order, sku: "tea" })];
    };
    const { result } = await a.replica.transact(create, { by });
    return { a, order: result[0], line: result[1] };
  };

  it("reverting the creation of a parent and its child deletes neither if the parent was modified later", async () => {
    const { a, order, line } = await openFamily("job");
    await a.replica.modify(order, { status: "paid" });
    const skippedEntries = [{ reason: "changed-since" }, { uuid: line, reason: "family" }];
    expect(await a.replica.revert(JOB)).toMatchObject({ deleted: 0, skippedEntries });
  });

  it("a revert leaves both parent and child deleted if restoring the parent violates a constraint", async () => {
    const { a, order, line } = await openFamily("clerk");
    await writeAs(a, "job", (tx) => tx.delete(order));
    await a.replica.create({ kind: "order", number: 1 });
    const skippedEntries = [{ reason: "rejected" }, { uuid: line, reason: "family" }];
    expect(await a.replica.revert(JOB)).toMatchObject({ returned: 0, skippedEntries });
  });

  it("a revert restores a parent, but skips and reports a child that would violate a constraint", async () => {
    const { a, order, line } = await openFamily("clerk");
    await writeAs(a, "job", (tx) => tx.delete(order));
    await a.replica.create({ kind: "line", order: await a.replica.create({ kind: "order" }), sku: "tea" });
    expect(await a.replica.revert(JOB)).toMatchObject({
      returned: 1,
      skippedEntries: [{ uuid: line, reason: "rejected" }],
    });
  });

  it("a revert restores only the parent if its children have no history, and reports the parent as unrecorded", async () => {
    const { a, order } = await openFamily("clerk", { excludedKinds: ["line"] });
    const childless = await a.replica.create({ kind: "order" });
    await writeAs(a, "job", (tx) => Promise.all([tx.delete(order), tx.delete(childless)]));
    expect(await a.replica.revert(JOB)).toMatchObject({
      returned: 2,
      skippedEntries: [{ uuid: order, reason: "unrecorded" }],
    });
  });
});

describe("a revert of unique values that takes several steps", () => {
  const COUNT = 520;

  it.each([
    ["reversed", (position: number) => COUNT - 1 - position],
    ["shifted", (position: number) => position + 1],
  ])("a revert restores unique values that were %s, and validates each entry only a few times", async (_, moved) => {
    const [a] = await historyNodes(1, { attributes: { position: { unique: true } } });
    const positions = Array.from({ length: COUNT }, (_, position) => position);
    const created = await a.replica.transact((tx) => Promise.all(positions.map((position) => tx.create({ position }))));
    const items = created.result.map((uuid, position) => [uuid, position] as const).sort();
    await writeAs(a, "job", (tx) => Promise.all(items.map(([uuid, at]) => tx.modify(uuid, { position: moved(at) }))));
    const encode = vi.spyOn(WriteBatch.prototype, "encode");
    const outcome = await a.replica.revert(JOB);
    const encodings = encode.mock.calls.length;
    encode.mockRestore();
    expect(outcome).toMatchObject({ changed: COUNT, skipped: 0 });
    expect(encodings).toBeLessThan(10 * COUNT);
  });
});
