// Every way of bringing an entry back keeps the clients' running totals, and undoes only what was asked.
import type { Uuid } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { defineKinds, type Transaction } from "../index.js";
import { openShops } from "../testing/shops.js";
import { admit, follow, give } from "../testing/sites.js";
import { pullOnce, SCHEMA, type TestNode } from "../testing/test-topology.js";

const uuid = "22222222-2222-4222-8222-222222222222" as Uuid;
const FOUR_HITS = { hits: { by: "till", step: 1, total: 4 } };

const open = (options = {}) => openShops({ attributes: SCHEMA, history: true, ...options });
const read = async ({ replica }: TestNode, of = uuid) => (await replica.get(of))?.attributes;

const write = async ({ clock, replica }: TestNode, work: (transaction: Transaction) => Promise<unknown>) => {
  clock.micros += 1_000;
  return (await replica.transact(work)).transactionId as Uuid;
};

const revert = ({ replica }: TestNode, ...transactions: Uuid[]) => replica.revert({ transactions });

const resolveFirst = async ({ replica }: TestNode, action: "keep-winner" | "keep-loser"): Promise<void> => {
  const [first] = (await replica.conflicts()).conflicts;
  await replica.resolveConflict(first?.cause as string, { action });
};

describe("a client's increment counts once", () => {
  test("if keep-loser restores a creation next to another live creation", async () => {
    const { hq, hq2, sync } = await open();
    hq2.clock.micros += 1_000;
    for (const hub of [hq, hq2]) await hub.replica.create({ area: "north", ...FOUR_HITS }, { uuid });
    await pullOnce(hq2, hq);
    await hq2.replica.modify(uuid, { hits: { increment: 16 } });
    await hq.replica.delete(uuid);
    await sync();
    await resolveFirst(hq, "keep-loser");
    await sync();
    expect([(await read(hq2))?.hits, (await hq2.replica.conflicts()).conflicts]).toEqual([20, []]);
  });

  test.each([1, 2])("if an operator rejects a site's deletion of an entry with %i creations", async (count) => {
    const { hq, hq2, north, south, sync } = await open();
    for (const hub of [hq, hq2].slice(0, count))
      await hub.replica.create({ area: "north", [hub.name]: true, ...FOUR_HITS }, { uuid });
    await sync();
    const before = await read(hq);
    await north.replica.modify(uuid, { note: "forbidden", hits: { increment: 100 } });
    await north.replica.delete(uuid);
    admit(hq, [north, south], ({ name }) => ({ reads: [name, "other"], writes: ["other"] }));
    await follow(north, hq);
    await give(north, hq);
    hq.clock.micros += 1_000_000;
    await resolveFirst(hq, "keep-winner");
    await hq.replica.modify(uuid, FOUR_HITS);
    await sync();
    expect([await read(hq2), (await hq.replica.conflicts()).conflicts]).toEqual([before, []]);
  });
});

describe("a revert does not apply what an earlier revert has skipped", () => {
  const kinds = defineKinds({
    item: { code: { type: "string", unique: true }, note: { type: "string" }, stock: { merge: "counter" } },
    tag: { item: { reference: "item" } },
  });

  const deleteAndRestore = async (node: TestNode) => revert(node, await write(node, (one) => one.delete(uuid)));

  /** Makes two writes that cannot be reverted, because another entry has taken the old code. */
  const openBlocked = async () => {
    const { hq } = await open({ attributes: {}, kinds });
    await hq.replica.create({ kind: "item", code: "a", note: "old", stock: 1 }, { uuid });
    const writes = [
      await write(hq, (one) => one.modify(uuid, { code: "b", note: "between" })),
      await write(hq, (one) => one.modify(uuid, { note: "new", stock: { increment: 5 } })),
    ];
    const rival = await hq.replica.create({ kind: "item", code: "a" });
    expect(await revert(hq, ...writes)).toMatchObject({ skippedEntries: [{ reason: "rejected" }] });
    await hq.replica.delete(rival);
    return { hq, writes, kept: await read(hq) };
  };

  test("if it restores the entry", async () => {
    const { hq, kept } = await openBlocked();
    await deleteAndRestore(hq);
    expect(await read(hq)).toEqual(kept);
  });

  test.for(
    [
      ["blocked", "free"],
      ["free", "blocked"],
      ["blocked", "free", "blocked"],
      ["blocked", "free", "free"],
      ["free", "blocked", "free"],
      ["free", "blocked", "free", "blocked"],
    ].map((turns) => turns.join(", ")),
  )("if a write's revert and the reverts of that revert were %s", async (turns) => {
    const { hq } = await open({ attributes: {}, kinds });
    await hq.replica.create({ kind: "item", code: "a", stock: 1 }, { uuid });
    let latest = await write(hq, (one) => one.modify(uuid, { code: "b", stock: { increment: 5 } }));
    for (const turn of turns.split(", ")) {
      const code = (await read(hq))?.code === "a" ? "b" : "a";
      const rival = turn === "blocked" ? await hq.replica.create({ kind: "item", code }) : undefined;
      latest = (await revert(hq, latest)).revert?.id as Uuid;
      if (rival) await hq.replica.delete(rival);
    }
    const kept = await read(hq);
    expect(kept?.stock).toBe(kept?.code === "a" ? 1 : 6);
    await revert(hq, await write(hq, (one) => one.modify(uuid, { note: "typo" })));
    expect(await read(hq)).toEqual(kept);
  });

  test.for([
    { later: "another attribute's edit", work: (one: Transaction) => one.modify(uuid, { other: "typo" }) },
    { later: "another increment", work: (one: Transaction) => one.modify(uuid, { hits: { increment: 70 } }) },
    { later: "a deletion", work: (one: Transaction) => one.delete(uuid) },
  ])("if it undoes $later, after keep-loser has restored the skipped entry", async ({ work }) => {
    const { hq, hq2, sync } = await open();
    const creation = await write(hq, (one) => one.create({ area: "north", hits: 1 }, { uuid }));
    await sync();
    await revert(hq, creation);
    hq2.clock.micros += 5_000;
    const skipped = await write(hq2, (one) => one.modify(uuid, { note: "late", hits: { increment: 5 } }));
    await write(hq2, (one) => one.modify(uuid, { hits: { increment: 10 } }));
    await sync();
    expect((await revert(hq, skipped)).skippedEntries).toMatchObject([{ reason: "deleted-since" }]);
    await resolveFirst(hq, "keep-loser");
    await revert(hq, await write(hq, work));
    expect(await read(hq)).toEqual({ area: "north", hits: 16, note: "late" });
  });

  test("if it undoes a later write to the same attributes", async () => {
    const { hq, kept } = await openBlocked();
    await revert(hq, await write(hq, (one) => one.modify(uuid, { note: "typo", stock: { increment: 70 } })));
    expect(await read(hq)).toEqual(kept);
  });

  test("unless it selects the same transactions again", async () => {
    const { hq, writes } = await openBlocked();
    await revert(hq, ...writes);
    await deleteAndRestore(hq);
    expect(await read(hq)).toEqual({ kind: "item", code: "a", note: "old", stock: 1 });
  });

  test("if the earlier revert could not delete the entry", async () => {
    const { hq } = await open({ attributes: {}, kinds });
    const creation = await write(hq, (one) => one.create({ kind: "item", note: "kept" }, { uuid }));
    await hq.replica.create({ kind: "tag", item: uuid });
    expect(await revert(hq, creation)).toMatchObject({ skippedEntries: [{ reason: "referenced" }] });
    await deleteAndRestore(hq);
    expect(await read(hq)).toEqual({ kind: "item", note: "kept" });
  });

  test("if a site could not take back an entry that it had handed over", async () => {
    const { hq, north, sync } = await open();
    await north.replica.create({ note: "order" }, { uuid });
    const handover = await write(north, async (one) => {
      await one.modify(uuid, { area: "south" });
      await one.create({ note: "receipt" });
    });
    await revert(north, handover);
    await sync();
    await deleteAndRestore(hq);
    expect((await read(hq))?.area).toBe("south");
  });

  test("if the entry was deleted at the time, and keep-loser has restored it", async () => {
    const { hq, hq2, sync } = await open();
    await hq.replica.create({ hits: 1 }, { uuid });
    const increment = await write(hq, (one) => one.modify(uuid, { hits: { increment: 5 } }));
    await sync();
    await hq2.replica.modify(uuid, { note: "concurrent" });
    await write(hq, (one) => one.delete(uuid));
    expect(await revert(hq, increment)).toMatchObject({ skippedEntries: [{ reason: "deleted-since" }] });
    await sync();
    await resolveFirst(hq, "keep-loser");
    await revert(hq, await write(hq, (one) => one.modify(uuid, { title: "unrelated" })));
    expect(await read(hq)).toEqual({ hits: 6, note: "concurrent" });
  });
});
