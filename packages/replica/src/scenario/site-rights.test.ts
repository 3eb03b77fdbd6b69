// These tests cover what a site may write, which writes are held for an operator's decision (waiting writes), and which
// backups a node accepts. See packages/replica/src/replication/site/README.md.
import type { Uuid } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { defineKinds, defineMergeKind, type KindTransaction, REMOVE, type SiteOptions } from "../index.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { kindsAt } from "../testing/kinds.js";
import { eventually } from "../testing/links.js";
import { openShops, type ShopsOptions } from "../testing/shops.js";
import { admit, follow, give, rightsOf, shownAt } from "../testing/sites.js";
import { heal, pullOnce, restart, SCHEMA, type TestNode, testNode } from "../testing/test-topology.js";

const kinds = defineKinds({
  customer: { email: { type: "string", unique: true }, note: { type: "string" } },
  folder: { area: { type: "string", fixed: false }, parent: { reference: "folder", belongs: true } },
});

const at = (node: TestNode) => kindsAt<typeof kinds>(node);

const waitingAt = async ({ replica }: TestNode) =>
  (await replica.conflicts()).conflicts.filter(({ kind }) => kind === "waiting");

const attributesAt = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;

const restore = ({ replica }: TestNode, backup: Uint8Array) =>
  replica.restore({ backup: inPieces(backup), discardLocalChanges: true });

describe("new entries at a site", () => {
  test("two sites that save the same key create separate entries", async () => {
    const { hq, north, south, sync } = await openShops({ kinds });
    for (const site of [north, south]) await at(site).customer.save({ email: "ada@example.com", note: site.name });
    await sync();
    for (const site of [north, south]) expect(Object.values(await shownAt(site))).toMatchObject([{ note: site.name }]);
    expect(await at(hq).customer.count()).toBe(2);
    expect((await hq.replica.conflicts()).conflicts).toMatchObject([{ kind: "unique" }]);
  });

  test("a site's new entry has its final area and version before its transaction commits", async () => {
    const { north } = await openShops({ kinds });
    const { result } = await north.replica.transact(async (transaction) => {
      const { customer } = (transaction as KindTransaction<typeof kinds>).kinds;
      return transaction.get(await customer.create({ note: "new" }));
    });
    expect(result?.attributes.area).toBe("north");
    expect(await north.replica.get(result?.uuid as Uuid)).toEqual(result);
  });
});

describe("a waiting write (a site's write that is held for approval)", () => {
  /**
   * Moves an entry to `south`, changes it there with `write`, and then restores `hq` to a state that predates the move.
   */
  const afterLostMove = async (
    write: (site: TestNode, uuid: Uuid) => Promise<unknown>,
    options: ShopsOptions = {},
    first = {},
  ) => {
    const shops = await openShops({ attributes: SCHEMA, ...options });
    const { hq, south } = shops;
    const uuid = await hq.replica.create({ area: "north", hits: 1, tags: ["old"], ...first });
    const backup = await backupOf(hq);
    await hq.replica.modify(uuid, { area: "south" });
    await follow(south, hq);
    await write(south, uuid);
    await restore(hq, backup);
    await follow(south, hq);
    await give(south, hq);
    const [conflict] = await waitingAt(hq);
    return { ...shops, uuid, id: conflict?.id as string };
  };
  const earnPoints = ({ replica }: TestNode, uuid: Uuid) =>
    replica.modify(uuid, { hits: { increment: 10 }, tags: { add: ["new"] }, note: "paid" });

  test("a waiting write survives a restart, is counted in the status, and is applied exactly once when accepted", async () => {
    const { hq, south, uuid, id } = await afterLostMove(earnPoints);
    const waitingWrites = { entries: 1, sites: ["repl://south"] };
    await eventually(() => expect(hq.replica.status().waitingWrites).toEqual(waitingWrites));
    await restart(hq);
    expect(hq.replica.status().waitingWrites).toEqual(waitingWrites);
    admit(hq, [south]);
    await hq.replica.resolveConflict(id, { action: "keep-loser" });
    await eventually(() => expect(hq.replica.status().waitingWrites).toBeUndefined());
    await give(south, hq);
    await follow(south, hq);
    for (const node of [hq, south]) expect(await attributesAt(node, uuid)).toMatchObject({ area: "south", hits: 11 });
    await give(south, hq);
    for (const [server, { seen }] of south.replica.ruv())
      expect(hq.replica.ruv().get(server)?.seen ?? 0).toBeGreaterThanOrEqual(seen);
  });

  test("a waiting write disappears from the status when another full node delivers the same changes", async () => {
    const { hq, hq2, south, sync } = await openShops({ attributes: SCHEMA });
    const uuid = await hq.replica.create({ area: "north" });
    await sync();
    await hq.replica.modify(uuid, { area: "south" });
    await follow(south, hq);
    await follow(south, hq2);
    await give(south, hq2);
    await eventually(() => expect(hq2.replica.status().waitingWrites?.entries).toBe(1));
    await pullOnce(hq2, hq);
    await eventually(() => {
      hq2.clock.advance(2_000);
      expect(hq2.replica.status().waitingWrites).toBeUndefined();
    });
  });

  test("a waiting write is applied as soon as another full node replicates the entry's move", async () => {
    const { hq, hq2, south, sync } = await openShops({ attributes: SCHEMA });
    const uuid = await hq.replica.create({ area: "north" });
    await sync();
    await hq.replica.modify(uuid, { area: "south" });
    await follow(south, hq);
    await earnPoints(south, uuid);
    await follow(south, hq2);
    for (const _ of [1, 2]) await give(south, hq2);
    await pullOnce(hq2, hq);
    const startMicros = hq2.clock.micros;
    await eventually(async () => {
      if (hq2.clock.micros < startMicros + 10_000_000) hq2.clock.advance(1_000);
      await give(south, hq2);
      expect((await attributesAt(hq2, uuid))?.hits).toBe(10);
    });
  });

  test("a waiting write does not block the site's other writes, and is not resent with every pull", async () => {
    const { hq, south } = await afterLostMove(earnPoints);
    const next = await south.replica.create({});
    await give(south, hq);
    expect(await attributesAt(hq, next)).toEqual({ area: "south" });
    expect(await give(south, hq)).toBe("up-to-date");
    expect(await waitingAt(hq)).toHaveLength(1);
  });

  test.each([
    ["a change", earnPoints],
    ["a deletion", ({ replica }: TestNode, uuid: Uuid) => replica.delete(uuid)],
  ])("rejecting a waiting write that is %s undoes the write on every node", async (_, write) => {
    const { hq, hq2, north, south, uuid, id, sync } = await afterLostMove(write);
    await hq.replica.resolveConflict(id, { action: "keep-winner" });
    for (const _ of [1, 2]) {
      await follow(north, hq);
      await sync();
    }
    for (const node of [hq, hq2, north])
      expect(await attributesAt(node, uuid)).toEqual({ area: "north", hits: 1, tags: ["old"] });
    expect(await shownAt(south)).toEqual({});
    expect((await hq.replica.conflicts()).conflicts).toEqual([]);
  });

  test("a waiting write from a site whose clock is ahead can be rejected immediately", async () => {
    const { hq, hq2, uuid, id } = await afterLostMove((site, entry) => {
      site.clock.advance(5_000);
      return earnPoints(site, entry);
    });
    await hq.replica.resolveConflict(id, { action: "keep-winner" });
    await heal([hq, hq2]);
    expect(await attributesAt(hq2, uuid)).toEqual({ area: "north", hits: 1, tags: ["old"] });
  });

  test("a waiting write to a custom merge type can be rejected without losing the previous value", async () => {
    const highest = defineMergeKind<number>({
      name: "com.example/highest",
      empty: 0,
      join: (left, right) => Math.max(left, right),
      encode: (value) => value,
      decode: Number,
    });
    const options = { attributes: { ...SCHEMA, record: { merge: highest } } };
    const { hq, uuid, id } = await afterLostMove(
      ({ replica }, entry) => replica.modify(entry, { record: 9 }),
      options,
      { record: 3 },
    );
    await hq.replica.resolveConflict(id, { action: "keep-winner" });
    expect((await attributesAt(hq, uuid))?.record).toBe(3);
  });

  test("accepting a waiting write recovers a lost entry that survives only on a site with read-only access", async () => {
    const { hq, north } = await openShops();
    const backup = await backupOf(hq);
    const product = await hq.replica.create({ area: "all", price: 3 });
    await follow(north, hq);
    await restore(hq, backup);
    await follow(north, hq);
    await give(north, hq);
    const [conflict] = await waitingAt(hq);
    await hq.replica.resolveConflict(conflict?.cause as string, { action: "keep-loser" });
    expect(await attributesAt(hq, product)).toEqual({ area: "all", price: 3 });
  });
});

describe("changed access rights", () => {
  test("a site can still deliver its earlier writes after losing write access to the area", async () => {
    const { hq, north } = await openShops();
    const order = await north.replica.create({ note: "for Ingrid" });
    admit(hq, [north], () => ({ reads: ["east"], writes: ["east"], was: ["north"] }));
    await follow(north, hq);
    await give(north, hq);
    await follow(north, hq);
    expect(await attributesAt(hq, order)).toEqual({ area: "north", note: "for Ingrid" });
    expect(Buffer.from(await backupOf(north)).includes("for Ingrid")).toBe(false);
  });
});

describe("the `gives` option", () => {
  const rights = (site: TestNode): SiteOptions => ({ ...rightsOf(site), gives: ["so*"] });

  test("`gives` lets a site move entries only to the listed areas", async () => {
    const { north, south, sync } = await openShops({ rights });
    const order = await north.replica.create({});
    for (const area of ["all", undefined])
      await expect(north.replica.modify(order, { area: area ?? REMOVE })).rejects.toMatchObject({
        code: "area_not_writable",
      });
    await north.replica.modify(order, { area: "south" });
    await sync();
    expect(await attributesAt(south, order)).toEqual({ area: "south" });
  });

  test("a move that a site made before receiving the `gives` restriction is held for approval", async () => {
    const { hq, north, south, sync } = await openShops();
    await north.replica.modify(await north.replica.create({}), { area: "all" });
    admit(hq, [north, south], rights);
    await follow(north, hq);
    await sync();
    expect(await shownAt(south)).toEqual({});
    expect(await waitingAt(hq)).toHaveLength(1);
  });

  test("a change of parent is held for approval if it would move the child to an area outside `gives`", async () => {
    const { hq, north, sync } = await openShops({ kinds, rights });
    const child = await at(north).folder.create({ parent: await at(hq).folder.create({ area: "salaries" }) });
    await sync();
    expect(await hq.replica.get(child)).toBeUndefined();
    expect(await waitingAt(hq)).toMatchObject([{ uuid: child }]);
  });
});

describe("a site cannot move entries from other areas into its own", () => {
  test("a site cannot reclaim an entry that has left its areas by changing the entry's parent", async () => {
    const { hq, north, sync } = await openShops({ kinds });
    const [left, own] = [await at(north).folder.create({}), await at(north).folder.create({})];
    await sync();
    await hq.replica.modify(left, { area: "south", secret: "for south" }, { transform: "none" });
    await at(north).folder.modify(left, { parent: own });
    await sync();
    expect(await waitingAt(hq)).toMatchObject([{ uuid: left }]);
    expect(Buffer.from(await backupOf(north)).includes("for south")).toBe(false);
  });

  test("a site cannot take over entries from other areas by creating their missing parent", async () => {
    const { hq, north, sync } = await openShops({ kinds });
    const parent = "00000000-0000-4000-8000-000000000001" as Uuid;
    const orphan = await at(hq).folder.create({ area: "south", parent });
    await at(north).folder.create({}, { uuid: parent });
    await sync();
    expect(await waitingAt(hq)).toMatchObject([{ uuid: parent }]);
    expect(await north.replica.get(orphan)).toBeUndefined();
  });
});

describe("a restore", () => {
  const REJECTED = { code: "backup_unsupported" };

  test("a restore never turns a full node into a site, or a site into a full node or another site", async () => {
    const { hq, north, south } = await openShops();
    const salary = await hq.replica.create({ salary: 4_200 });
    await expect(restore(hq, await backupOf(north))).rejects.toMatchObject(REJECTED);
    for (const source of [hq, south])
      await expect(restore(north, await backupOf(source))).rejects.toMatchObject(REJECTED);
    expect([await attributesAt(hq, salary), await shownAt(north)]).toEqual([{ salary: 4_200 }, {}]);
  });

  test("a site can restore its own backup only if it can still read all areas in the backup", async () => {
    const { hq, north } = await openShops();
    const backup = await backupOf(north);
    expect(await restore(north, backup)).toMatchObject({ kind: "restored" });
    admit(hq, [north], () => ({ reads: ["north"], writes: ["north"] }));
    await follow(north, hq);
    await expect(restore(north, backup)).rejects.toMatchObject(REJECTED);
  });

  test.for([{}, { area: "area" }])("a new, empty node with the options %o can restore a site's backup", async (set) => {
    const { north } = await openShops();
    const replacement = await testNode("north", set);
    await restore(replacement, await backupOf(north));
    expect(replacement.replica.status().site?.writes).toEqual(["north"]);
    await replacement.replica.close();
  });
});

test("a site discards nothing if its new copy omits a removal from before an entry's move", async () => {
  const reading = (area: string) => (site: TestNode) => ({ reads: [site.name, area], writes: [site.name] });
  const { hq, north, south, sync } = await openShops({
    attributes: { tags: { merge: "set" } },
    rights: reading("east"),
  });
  const order = await hq.replica.create({ area: "east", tags: ["urgent"] });
  await hq.replica.modify(order, { tags: { remove: ["urgent"] } });
  await sync();
  await hq.replica.modify(order, { area: "west" });
  admit(hq, [north, south], reading("west"));
  expect(await follow(north, hq)).toBe("refreshed");
  expect(north.replica.status().losses ?? []).toEqual([]);
});
