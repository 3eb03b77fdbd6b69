/* A site's writes arrive after the full node has purged or lost the data that they build on. */

import type { EntryState, Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { DAY_MS, purgeAfter, writeAs } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { follow, give } from "../testing/sites.js";
import { pullOnce, type TestNode } from "../testing/test-topology.js";
import { ownTransaction } from "../transaction/own-transaction.js";

const ORDER = "00000000-0000-4000-8000-000000000001" as Uuid;

const keepLoser = async ({ replica }: TestNode, kind: string): Promise<void> => {
  const [conflict] = (await replica.conflicts()).conflicts;
  expect(conflict?.kind).toBe(kind);
  await replica.resolveConflict(conflict?.id as string, { action: "keep-loser" });
};

test.each([
  ["edited", { status: "returned" }],
  ["moved away", { area: "south" }],
])("an order that a site %s after its deletion was purged is undeleted whole", async (_, changes) => {
  const { hq, hq2, north, south, sync } = await openShops();
  await hq.replica.transact((tx) => tx.put(ORDER, { area: "north", cents: 480, status: "paid" }));
  await sync();
  await hq.replica.delete(ORDER);
  await north.replica.modify(ORDER, changes);
  for (const { clock } of [hq, hq2, north, south]) clock.advance(30 * DAY_MS);
  await outcomeOf(hq.replica.purge());
  expect((await hq.replica.lookup(ORDER)).kind).toBe("absent");
  await follow(north, hq);
  await give(north, hq);
  await keepLoser(hq, "deletion");
  await sync();
  const whole = { area: "north", cents: 480, status: "paid", ...changes };
  for (const { replica } of [hq, whole.area === "north" ? north : south])
    expect((await replica.get(ORDER))?.attributes).toEqual(whole);
});

test.each(["before", "after"])(
  "a site's creation without an area does not displace an entry that arrives %s it",
  async (order) => {
    const { hq, hq2, north, south, sync } = await openShops();
    await north.replica.transact((tx) => tx.put(ORDER, { status: "paid" }));
    // A refresh leaves such a fragment if the full node has given the entry's creation a new change ID.
    await north.replica.transact(async (tx) => {
      const { batch } = ownTransaction(tx);
      await batch.load([ORDER]);
      const state = batch.current(ORDER) as EntryState;
      batch.stage({ ...state, attributes: new Map([...state.attributes].filter(([name]) => name !== "area")) });
      await tx.create({ status: "open" });
    });
    await (order === "before" ? hq : hq2).replica.transact((tx) => tx.put(ORDER, { area: "south", cents: 480 }));
    await give(north, hq);
    await keepLoser(hq, "waiting");
    await sync();
    for (const { replica } of [hq, hq2, south])
      expect((await replica.get(ORDER))?.attributes).toMatchObject({ area: "south", cents: 480 });
    const token = hq.replica.token();
    await sync();
    expect(hq.replica.token()).toBe(token);
  },
);

test.each(["keep-loser", "keep-winner"] as const)(
  "%s for all waiting writes of a site stores every creation of an entry",
  async (action) => {
    const { hq, hq2, north } = await openShops();
    const backup = await backupOf(hq);
    await hq.replica.transact((tx) => tx.put(ORDER, { area: "all", cents: 480 }));
    // Both creations have the same timestamp, like an entry and its republished twin after a fork.
    await hq2.replica.transact((tx) => tx.put(ORDER, { area: "all", status: "paid" }));
    await pullOnce(hq, hq2);
    await follow(north, hq);
    await hq.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    await follow(north, hq);
    await give(north, hq);
    const { conflicts } = await hq.replica.conflicts();
    expect(conflicts.map(({ kind }) => kind)).toEqual(["waiting", "waiting"]);
    await hq.replica.resolveConflict(conflicts[0]?.cause as string, { action });
    await follow(north, hq);
    const expected = action === "keep-loser" ? { area: "all", cents: 480, status: "paid" } : undefined;
    for (const { replica } of [hq, north]) expect((await replica.get(ORDER))?.attributes).toEqual(expected);
  },
);

test("rejecting a site's forbidden writes keeps the writes that only wait for another site", async () => {
  const { hq, north, south, sync } = await openShops({
    rights: () => ({ reads: ["all", "stock"], writes: ["stock"] }),
  });
  const backup = await backupOf(hq);
  const forbidden = await hq.replica.create({ area: "all" });
  const relayed = await south.replica.create({ area: "stock" });
  await sync();
  await hq.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  await follow(north, hq);
  await give(north, hq);
  const cause = (await hq.replica.conflicts()).conflicts.find(({ uuid }) => uuid === forbidden)?.cause;
  await hq.replica.resolveConflict(cause as string, { action: "keep-winner" });
  expect((await hq.replica.conflicts()).conflicts).toMatchObject([{ kind: "waiting", uuid: relayed }]);
});

test("a revert reports that the records of an offline site may have expired", async () => {
  const { hq, hq2, north, south, sync } = await openShops({ history: true });
  await hq.replica.transact((tx) => tx.put(ORDER, { area: "north", cents: 480, status: "open" }));
  await sync();
  north.clock.advance(1_000);
  const since = new Date(north.clock.micros / 1_000);
  await writeAs(north, "job", (tx) => tx.modify(ORDER, { cents: 0 }));
  await purgeAfter([hq, hq2, north, south], 6 * DAY_MS);
  await writeAs(north, "job", (tx) => tx.modify(ORDER, { status: "void" }));
  await purgeAfter([hq2, north, south], 2 * DAY_MS);
  hq.clock.micros = north.clock.micros;
  await give(north, hq);
  expect((await hq.replica.revert({ by: "job", since })).recordsSince).toBeDefined();
});
