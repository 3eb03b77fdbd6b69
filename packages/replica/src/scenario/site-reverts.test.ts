// These tests cover the history on sites, and reverting the writes that sites have made. See
// packages/replica/src/history/README.md.

import type { Uuid } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { describe, expect, it } from "vitest";
import { creationKeyOf } from "../database/creation-key.js";
import { type RevertMark, recordState } from "../database/history-record.js";
import { transactionIdOf } from "../database/record-uuid.js";
import type { EntryDiff } from "../history/record/entry-diff.js";
import { packRecords } from "../history/record/pack-records.js";
import { defineKinds } from "../index.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { actorsAt, DAY_MS, elapseAndPurge, purgeAfter, writeAs } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { follow, give } from "../testing/sites.js";
import { heal, SCHEMA, type TestNode } from "../testing/test-topology.js";
import { ownTransaction } from "../transaction/own-transaction.js";

const JOB = { by: "app job" };
const FIXED = "00000000-0000-4000-8000-000000000001" as Uuid;

const open = (options = {}) => openShops({ attributes: SCHEMA, history: true, ...options });

const shown = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;

describe("a site", () => {
  it("a site stores only the history records written by sites in its areas, and cannot change history settings", async () => {
    const { hq, north, south, sync } = await open();
    await writeAs(hq, "hq", (tx) => tx.create({ area: "all" }));
    for (const site of [north, south]) await writeAs(site, site.name, (tx) => tx.create({}));
    await sync();
    expect([await actorsAt(north), await actorsAt(south)]).toEqual([["app north"], ["app south"]]);
    expect((await hq.replica.history({ by: "app north" })).transactions).toMatchObject([{ areas: ["north"] }]);
    await expect(north.replica.setHistory({ enabled: false })).rejects.toMatchObject({ code: "read_only" });
  });

  it("a site records a transaction separately per area, and omits the values of an entry that leaves the area", async () => {
    const rights = ({ name }: TestNode) =>
      name === "north" ? { reads: ["all", name], writes: [name, "all"] } : { reads: ["all", name], writes: [name] };
    const { hq, north, south, sync } = await open({ rights });
    const offer = await north.replica.create({ area: "all", text: "public" });
    const id = await writeAs(north, "job", async (tx) => {
      await tx.create({ area: "north", text: "private" });
      await tx.modify(offer, { area: "north", text: "private" });
    });
    await sync();
    expect((await hq.replica.history(JOB)).transactions).toMatchObject([{ id, summary: { created: 1, changed: 1 } }]);
    expect(JSON.stringify(await south.replica.history())).not.toContain("private");
    expect(await hq.replica.revert(JOB)).toMatchObject({ changed: 1, deleted: 1 });
    expect((await shown(hq, offer))?.area).toBe("all");
  });

  it("an increment is undone only once if both a site and its full node revert it", async () => {
    const { hq, north, sync } = await open();
    const order = await north.replica.create({ quantity: 1, hits: 5 });
    await writeAs(north, "job", (tx) => tx.modify(order, { quantity: 9, hits: { increment: 2 } }));
    await sync();
    for (const node of [hq, north]) await node.replica.revert(JOB);
    await sync();
    expect(await shown(north, order)).toEqual({ area: "north", quantity: 1, hits: 5 });
  });

  it("repeating a revert restores the newest of the edits that have raced with the earlier reverts", async () => {
    const { hq, north, sync } = await open();
    const order = await hq.replica.create({ area: "north", quantity: 1 });
    const transactions = [await writeAs(hq, "job", (tx) => tx.modify(order, { quantity: 99 }))];
    await sync();
    for (const quantity of [2, 3, 4]) {
      await north.replica.modify(order, { quantity });
      for (const { clock } of [hq, north]) clock.advance(1_000);
      await hq.replica.revert({ transactions });
      await sync();
    }
    await hq.replica.revert({ transactions });
    expect((await shown(hq, order))?.quantity).toBe(4);
  });

  it("a site reverts a write to an entry that its full node has restored", async () => {
    const { hq, north, sync } = await open();
    const order = await hq.replica.create({ area: "north", quantity: 1, hits: 5 });
    await sync();
    await hq.replica.revert({ transactions: [await writeAs(hq, "hq", (tx) => tx.delete(order))] });
    await follow(north, hq);
    await writeAs(north, "job", (tx) => tx.modify(order, { quantity: 9, hits: { increment: 2 } }));
    expect(await north.replica.revert(JOB)).toMatchObject({ changed: 1, skippedEntries: [] });
    expect(await shown(north, order)).toEqual({ area: "north", quantity: 1, hits: 5 });
  });

  it("a site can restore an entry repeatedly after its full node has purged the deletion", async () => {
    const { hq, north, sync } = await open();
    const order = await north.replica.create({ quantity: 1 });
    for (const isPurged of [true, false]) {
      const deletion = await writeAs(north, "job", (tx) => tx.delete(order));
      await give(north, hq);
      if (isPurged) await elapseAndPurge([hq], 8 * DAY_MS);
      await north.replica.revert({ transactions: [deletion] });
      await give(north, hq);
      expect((await hq.replica.conflicts()).conflicts).toEqual([]);
      expect(await shown(hq, order)).toEqual({ area: "north", quantity: 1 });
    }
    await sync();
    expect(await shown(north, order)).toEqual({ area: "north", quantity: 1 });
  });

  it("a site can restore an entry that its full node has meanwhile moved to a read-only area", async () => {
    const { hq, north, sync } = await open();
    const order = await north.replica.create({ quantity: 1 });
    await sync();
    await hq.replica.modify(order, { area: "all" });
    await north.replica.revert({ transactions: [await writeAs(north, "job", (tx) => tx.delete(order))] });
    await sync();
    expect((await hq.replica.conflicts()).conflicts).toEqual([]);
    for (const node of [hq, north]) expect(await shown(node, order)).toEqual({ area: "all", quantity: 1 });
  });

  it("a site purges its own history records without waiting for a purge on its full node", async () => {
    const { hq, north, sync } = await open();
    await north.replica.modify(await north.replica.create({ name: "Erika" }), { name: "?" });
    await sync();
    hq.clock.micros += 8 * DAY_MS * 1_000;
    north.clock.micros = hq.clock.micros;
    await follow(north, hq);
    await purgeAfter([north], 0);
    expect(north.replica.status().history?.records).toBe(0);
  });

  it("a site's write can still be reverted after a full node has moved the entry to another area", async () => {
    const { hq, north, sync } = await open();
    const order = await north.replica.create({ quantity: 1 });
    await writeAs(north, "job", (tx) => tx.modify(order, { quantity: 9 }));
    await sync();
    await hq.replica.modify(order, { area: "archive" });
    await hq.replica.revert(JOB);
    expect(await shown(hq, order)).toEqual({ area: "archive", quantity: 1 });
  });
});

describe("a history record that a compromised site has forged", () => {
  /** Writes a history record with arbitrary content in the area of `north`, and returns the ID of its transaction. */
  const forge = async (north: TestNode, changes: [Uuid, EntryDiff][], marks: RevertMark[] = []): Promise<string> => {
    const { result } = await north.replica.transact(async (tx) => {
      const { changeId } = tx;
      const facts = {
        changeId,
        actor: "app job",
        resolvesConflict: false,
        revert: marks.length > 0 ? transactionIdOf(changeId) : undefined,
      };
      const area = { attribute: "area", name: "north" };
      const { batch } = ownTransaction(tx);
      await batch.load(changes.map(([uuid]) => uuid));
      const named = changes.map(([uuid, change]): [Uuid, EntryDiff] => {
        const creations = batch.creationsOf(uuid).map(({ createdAt }) => creationKeyOf(createdAt));
        return [uuid, { ...change, creations }];
      });
      for (const record of packRecords(facts, [{ area, changes: named, marks }], 1 << 20))
        await ownTransaction(tx).setCreation(record);
      return transactionIdOf(changeId);
    });
    return result;
  };
  const priceWas = (before: Uint8Array, attribute = "price"): EntryDiff => ({
    action: "changed",
    creations: [],
    fields: [
      {
        attribute,
        type: "register",
        part: "",
        before,
        beforeMicros: 2 ** 52,
        after: encodeValue(480),
        originMicros: 0,
      },
    ],
    counts: [],
  });

  it("a site's forged history record is ignored for an entry outside the record's area", async () => {
    const { hq, north, sync } = await open();
    const tea = await hq.replica.create({ area: "all", price: 480 });
    await sync();
    await forge(north, [[tea, priceWas(encodeValue(1))]]);
    await sync();
    expect(await actorsAt(hq, { entry: tea })).toEqual(["app"]);
    expect(await hq.replica.revert(JOB)).toMatchObject({ changed: 0, skipped: 1 });
    expect((await shown(hq, tea))?.price).toBe(480);
  });

  it("a site's forged history record cannot mark a full node's transaction as reverted", async () => {
    const { hq, north, sync } = await open();
    const tea = await hq.replica.create({ area: "all", price: 480 });
    const id = (await writeAs(hq, "ann", (tx) => tx.modify(tea, { price: 500 }))) as Uuid;
    await sync();
    await forge(north, [], [{ id, turn: 1 }]);
    const redo = await forge(north, [], [{ id, turn: 2 }]);
    await sync();
    expect((await hq.replica.history({ transactions: [id] })).transactions).toMatchObject([{ isReverted: false }]);
    await hq.replica.revert({ transactions: [redo] });
    expect((await shown(hq, tea))?.price).toBe(500);
  });

  it("a site's forged history record is ignored if its values, names or details are malformed", async () => {
    const { hq, north, sync } = await open();
    const order = await north.replica.create({ price: 480 });
    await forge(north, [[order, priceWas(Uint8Array.of(0xc1))]]);
    await forge(north, [[order, priceWas(encodeValue(1), "")]]);
    await north.replica.transact((tx) => {
      const lists = {
        marks: [],
        created: new Uint8Array(0),
        written: new Uint8Array(16),
        details: Uint8Array.of(0x93, 1),
      };
      const content = {
        ...lists,
        position: 0,
        pieces: 0,
        actor: "app job \u001b[2J",
        isLast: true,
        resolvesConflict: false,
        stampMicros: 0,
        revert: undefined,
      };
      return ownTransaction(tx).setCreation(
        recordState(transactionIdOf(tx.changeId), tx.changeId, { attribute: "area", name: "north" }, content),
      );
    });
    await sync();
    expect(await actorsAt(hq, JOB)).toEqual(["app job", "app job", "app job \uFFFD[2J"]);
    expect((await hq.replica.revert(JOB)).changed).toBe(0);
    expect(await shown(hq, order)).toEqual({ area: "north", price: 480 });
  });
});

describe("a waiting write (a site's write that is held for approval)", () => {
  /** Moves an entry to `north`, changes it there, and then restores `hq` from a backup that predates the move. */
  const afterLostMove = async () => {
    const shops = await open();
    const { hq, north } = shops;
    const uuid = await hq.replica.create({ area: "south", hits: 1 });
    const backup = await backupOf(hq);
    await hq.replica.modify(uuid, { area: "north" });
    await follow(north, hq);
    await writeAs(north, "job", (tx) => tx.modify(uuid, { hits: { increment: 10 } }));
    await hq.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    await follow(north, hq);
    await give(north, hq);
    const [conflict] = (await hq.replica.conflicts()).conflicts;
    expect(conflict?.kind).toBe("waiting");
    return { ...shops, uuid, id: conflict?.id as string };
  };

  it("a site's waiting write appears in the history and can be reverted only after it is accepted", async () => {
    const { hq, uuid, id } = await afterLostMove();
    expect(await actorsAt(hq, { entry: uuid })).toEqual(["app"]);
    expect((await hq.replica.revert(JOB, { dryRun: true })).changed).toBe(0);
    await hq.replica.resolveConflict(id, { action: "keep-loser" });
    expect((await shown(hq, uuid))?.hits).toBe(11);
    await hq.replica.revert(JOB);
    expect((await shown(hq, uuid))?.hits).toBe(1);
  });

  it("a revert does not undo a site's waiting write that has already been rejected", async () => {
    const { hq, north, uuid, id } = await afterLostMove();
    await hq.replica.resolveConflict(id, { action: "keep-winner" });
    await give(north, hq);
    await hq.replica.modify(uuid, { area: "north" });
    await hq.replica.revert(JOB);
    expect((await shown(hq, uuid))?.hits).toBe(1);
  });
});

describe("entries created with the same UUID in two areas", () => {
  const createTwice = async () => {
    const shops = await open();
    for (const site of [shops.north, shops.south]) {
      await site.replica.create({ owner: site.name }, { uuid: FIXED });
      await writeAs(site, site.name, (tx) => tx.modify(FIXED, { owner: "nobody" }));
      await shops.sync();
    }
    const owners = () => Promise.all([shops.north, shops.south].map(async (site) => (await shown(site, FIXED))?.owner));
    return { ...shops, owners };
  };

  it("entries with the same UUID in two areas stay separate when a site reverts a creation and then undoes the revert", async () => {
    const { north, sync, owners } = await createTwice();
    const { revert } = await north.replica.revert({ by: "app" });
    await sync();
    expect(await owners()).toEqual([undefined, "nobody"]);
    await north.replica.revert({ transactions: [revert?.id ?? ""] });
    await sync();
    expect(await owners()).toEqual(["nobody", "nobody"]);
  });

  it("a revert on a full node does not mix the values of entries with the same UUID in two areas", async () => {
    const { hq, sync, owners } = await createTwice();
    expect((await hq.replica.revert({ by: "app south" })).skipped).toBe(1);
    await hq.replica.revert({ by: "app north" });
    await sync();
    expect(await owners()).toEqual(["north", "nobody"]);
  });
});

describe("parents and children", () => {
  const kinds = defineKinds({
    order: { area: { type: "string", fixed: false } },
    line: { area: { type: "string", fixed: false }, order: { reference: "order", belongs: "cascade" } },
  });
  const family = async () => {
    const shops = await open({ attributes: {}, kinds });
    const { result } = await shops.hq.replica.transact(
      async (tx) => {
        const order = await tx.create({ kind: "order", area: "north" });
        return { order, line: await tx.create({ kind: "line", order }) };
      },
      { by: "import" },
    );
    return { ...shops, ...result };
  };

  it("reverting a parent's move also moves its children back", async () => {
    const { hq, north, sync, order, line } = await family();
    await writeAs(hq, "job", (tx) => tx.modify(order, { area: "south" }));
    expect(await actorsAt(hq, { entry: line })).toEqual(["app import"]);
    await hq.replica.revert(JOB);
    await sync();
    expect((await shown(north, line))?.area).toBe("north");
    expect(await hq.replica.revert({ by: "app import" })).toMatchObject({ deleted: 2, skipped: 0 });
  });

  it("reverting a parent's creation keeps the parent and its children if another transaction has added a child", async () => {
    const { hq, order } = await family();
    const added = await hq.replica.create({ kind: "line", order });
    const outcome = await hq.replica.revert({ by: "app import" });
    expect(outcome).toMatchObject({
      deleted: 0,
      skippedEntries: [{ uuid: order, reason: "referenced" }, { reason: "family" }],
    });
    expect(await shown(hq, added)).toBeDefined();
  });

  it("reverting a cascading deletion restores both the parent and its children", async () => {
    const { hq, hq2, north, sync, order, line } = await family();
    await writeAs(hq, "job", (tx) => tx.delete(order));
    await heal([hq, hq2]);
    expect((await hq2.replica.revert(JOB)).returned).toBe(2);
    await sync();
    expect(await shown(north, line)).toEqual({ kind: "line", area: "north", order });
  });

  it("reverting a change of parent puts the child in the original parent's current area", async () => {
    const { hq, order, line } = await family();
    const other = await hq.replica.create({ kind: "order", area: "south" });
    await writeAs(hq, "job", (tx) => tx.modify(line, { order: other }));
    for (const uuid of [order, other]) await hq.replica.modify(uuid, { area: "archive" });
    expect(await hq.replica.revert(JOB)).toMatchObject({ changed: 1, skipped: 0 });
    expect(await shown(hq, line)).toEqual({ kind: "line", area: "archive", order });
    expect((await hq.replica.revert(JOB)).revert).toBeUndefined();
  });
});
