// A site knows only its own areas, so its hub has to notice what a reused UUID or a move does to the other areas.

import { describe, expect, it } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import type { Kinds, SiteOptions, Uuid } from "../index.js";
import { backupOf, rowsOfBackup } from "../testing/backups.js";
import { MOVABLE_KINDS } from "../testing/fixed-kinds.js";
import { openShops } from "../testing/shops.js";
import { admit, follow, give, rightsOf, shownAt } from "../testing/sites.js";
import { dial, heal, refreshFrom, type TestNode } from "../testing/test-topology.js";
import { held } from "../testing/wire.js";

const UUID = "ffffffff-ffff-4fff-8fff-ffffffffffff" as Uuid;
const MONTH_MS = 30 * 86_400_000;

const conflictsAt = async ({ replica }: TestNode) => (await replica.conflicts()).conflicts;

describe("a site that reuses the UUID of a purged entry", () => {
  const kinds: Kinds = {
    table: { area: { type: "string", fixed: true } },
    bill: { area: { type: "string", fixed: true }, table: { reference: "table" } },
  };

  const reuse = async (isReferredTo: boolean) => {
    const shops = await openShops({ kinds });
    const { hq, hq2, north, south, sync } = shops;
    const createTable = () => north.replica.create({ kind: "table", area: "north" }, { uuid: UUID });
    await createTable();
    await sync();
    const bill = await hq.replica.create({ kind: "bill", area: "office", ...(isReferredTo && { table: UUID }) });
    await north.replica.delete(UUID);
    await sync();
    for (const { clock } of [hq, hq2, north, south]) clock.advance(MONTH_MS);
    await hq.replica.create({ kind: "bill", area: "all" });
    await sync();
    await outcomeOf(hq.replica.purge());
    await hq.replica.create({ kind: "bill", area: "north" });
    await sync();
    await createTable();
    await sync();
    return { ...shops, bill };
  };

  it("waits while an entry of another area still refers to the former entry", async () => {
    const { bill, hq, hq2, north, south, sync } = await reuse(true);
    expect(await hq.replica.get(UUID)).toBeUndefined();
    expect(await conflictsAt(hq)).toMatchObject([
      { kind: "reference", uuid: bill },
      { kind: "waiting", uuid: UUID, message: expect.stringContaining("reuse the UUID") },
    ]);
    await hq.replica.delete(bill);
    for (const { clock } of [hq, hq2, north, south]) clock.advance(120_000);
    await sync();
    expect([(await hq.replica.lookup(UUID)).kind, await conflictsAt(hq)]).toEqual(["live", []]);
  });

  it("does not wait for a reference that has only been written before the first creation", async () => {
    const { hq, north, south, sync } = await openShops({ kinds });
    await south.replica.create({ kind: "bill", area: "south", table: UUID });
    await sync();
    north.clock.advance(1_000);
    await north.replica.create({ kind: "table", area: "north" }, { uuid: UUID });
    await sync();
    expect([(await hq.replica.lookup(UUID)).kind, await conflictsAt(hq)]).toEqual(["live", []]);
  });

  it("does not wait otherwise", async () => {
    const { hq } = await reuse(false);
    expect([(await hq.replica.lookup(UUID)).kind, await conflictsAt(hq)]).toEqual(["live", []]);
  });
});

describe("a parent that two sites have created", () => {
  const createTwice = async () => {
    const shops = await openShops({ kinds: MOVABLE_KINDS });
    const { north, south, sync } = shops;
    await north.replica.create({ kind: "order", area: "north" }, { uuid: UUID });
    const line = await north.replica.create({ kind: "line", order: UUID });
    await sync();
    south.clock.advance(1_000);
    await south.replica.create({ kind: "order", area: "south" }, { uuid: UUID });
    await give(south, shops.hq);
    return { ...shops, line };
  };

  it("cannot move until its creations are merged", async () => {
    const { hq, line } = await createTwice();
    const move = () => hq.replica.modify(UUID, { area: "west" });
    await expect(move()).rejects.toMatchObject({ code: "invalid_change", message: /several areas/ });
    const [conflict, ...others] = await conflictsAt(hq);
    expect(others).toEqual([]);
    await hq.replica.resolveConflict(conflict?.id as string, { action: "merge" });
    await move();
    expect((await hq.replica.get(line))?.attributes.area).toBe("west");
  });

  it("has its child listed if the move arrives from another node", async () => {
    const { hq, hq2, line } = await createTwice();
    const [creation] = await conflictsAt(hq);
    await hq2.replica.modify(UUID, { area: "west" });
    const late = await hq.replica.create({ kind: "line", order: UUID });
    await heal([hq, hq2]);
    for (const node of [hq, hq2]) {
      const children = (await conflictsAt(node)).filter(({ kind }) => kind === "reference");
      expect(children).toMatchObject([{ uuid: late, message: expect.stringContaining("several areas") }]);
    }
    await hq.replica.resolveConflict(creation?.id as string, { action: "merge" });
    const shown = await shownAt(hq);
    expect([shown[line]?.area, shown[late]?.area]).toEqual([shown[UUID]?.area, shown[UUID]?.area]);
    expect((await conflictsAt(hq)).filter(({ kind }) => kind === "reference")).toEqual([]);
  });
});

it("a site hides a new entry that its hub has moved on arrival, even if a copy has overtaken that pull", async () => {
  const { hq, north, sync } = await openShops({ kinds: MOVABLE_KINDS });
  const order = await north.replica.create({ kind: "order", area: "north" });
  await sync();
  await hq.replica.modify(order, { area: "south" });
  const line = await north.replica.create({ kind: "line", order });
  for (let count = 0; count < 6; count += 1) await north.replica.create({ kind: "note", area: "north" });
  for (let afterFrames = 2; !(await hq.replica.get(line)); afterFrames += 1)
    expect(await give(north, hq, { afterFrames })).toBe("cut");

  let rest: Promise<unknown> | undefined;
  const over = held(dial(north, hq), ({ type }) => {
    if (type !== "end") return undefined;
    rest ??= give(north, hq);
    return rest.then(() => undefined);
  });
  await refreshFrom(north, hq, { over, localDeletions: "keep" });
  expect(await rest).toBe("applied");
  await sync();
  expect(await shownAt(north)).toEqual(await shownAt(hq, ["north"]));
});

it("revoking a read-only area erases the entries that have left it", async () => {
  const rights = (site: TestNode): SiteOptions => ({ ...rightsOf(site), reads: ["offers", site.name] });
  const { hq, north, south, sync } = await openShops({ kinds: MOVABLE_KINDS, rights });
  const text = "a confidential offer";
  const isStored = async () =>
    rowsOfBackup(await backupOf(north)).some(({ value }) => Buffer.from(value).includes(text));
  const note = await hq.replica.create({ kind: "note", area: "offers", text });
  await sync();
  await hq.replica.modify(note, { area: "office" });
  await sync();
  expect(await isStored()).toBe(true);
  admit(hq, [north, south]);
  await sync();
  expect(await isStored()).toBe(false);
});

it("a deletion does not hide an edit whose move a site has relayed alone", async () => {
  const { hq, hq2, north, sync } = await openShops({ kinds: MOVABLE_KINDS });
  const order = await hq.replica.create({ kind: "order", area: "north" });
  await sync();
  await hq.replica.modify(order, { area: "south" });
  await sync();
  await hq.replica.modify(order, { area: "west", text: "paid" });
  await follow(north, hq);
  await refreshFrom(north, hq2, { localDeletions: "keep" });
  await give(north, hq2);
  expect((await hq2.replica.get(order))?.attributes).toEqual({ kind: "order", area: "west" });
  await hq2.replica.delete(order);
  await heal([hq, hq2]);
  for (const node of [hq, hq2])
    expect(await conflictsAt(node)).toMatchObject([{ kind: "deletion", losers: [{ attributes: { text: "paid" } }] }]);
});

it("a site's revert reports a dropped value of its hub, even after a repeated value", async () => {
  const { hq, north, sync, ...others } = await openShops({ kinds: MOVABLE_KINDS, history: true });
  const note = await hq.replica.create({ kind: "note", area: "north", text: "first" });
  const write = async ({ replica }: TestNode, text: string) => {
    for (const { clock } of [hq, north, others.hq2, others.south]) clock.advance(1_000);
    return (await replica.transact((tx) => tx.modify(note, { text }))).transactionId as Uuid;
  };
  await sync();
  await write(hq, "loser");
  await write(north, "winner");
  await sync();
  await write(north, "winner");
  await sync();
  await write(hq, "dropped");
  const first = await write(north, "mistake");
  await sync();
  const { skippedEntries } = await north.replica.revert({ transactions: [first, await write(north, "another")] });
  expect(skippedEntries).toMatchObject([{ uuid: note, reason: "unrecorded" }]);
});
