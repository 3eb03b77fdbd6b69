// A node returns after the other nodes have deleted and purged an entry.

import { describe, expect, it, onTestFinished } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import type { KindReplica, Kinds, Uuid } from "../index.js";
import { backupOf, rowsOfBackup } from "../testing/backups.js";
import { openShops } from "../testing/shops.js";
import { admit } from "../testing/sites.js";
import {
  closeAll,
  expectConverged,
  heal,
  originOf,
  restart,
  type TestNode,
  topology,
} from "../testing/test-topology.js";

const DAY_MS = 86_400_000;

const kinds: Kinds = {
  person: { area: { type: "string" }, name: { type: "string", unique: true } },
  badge: { person: { reference: "person", belongs: "cascade" }, text: { type: "string" } },
};

const save = async ({ replica }: TestNode, name = "ann"): Promise<Uuid> =>
  (await (replica as unknown as KindReplica<Kinds>).kinds.person?.save({ name })) as Uuid;
const conflictsAt = async ({ replica }: TestNode) => (await replica.conflicts()).conflicts;

const openCluster = async () => {
  const nodes = await topology(["a", "b", "away"], { attributes: {}, kinds });
  onTestFinished(() => closeAll(nodes));
  const [a, b, away] = nodes as [TestNode, TestNode, TestNode];
  await heal(nodes);
  const pass = (days: number): void => {
    for (const { clock } of nodes) clock.advance(days * DAY_MS);
  };
  /** Lets `days` pass without the node `away`, and purges. */
  const purgeAfter = async (days: number): Promise<void> => {
    await heal([a, b]);
    pass(days);
    await a.replica.create({ kind: "person" });
    await heal([a, b]);
    for (const { replica } of [a, b]) await outcomeOf(replica.purge());
  };
  const hasTrace = async (uuid: Uuid): Promise<boolean> =>
    rowsOfBackup(await backupOf(a)).some(({ key }) => Buffer.from(key).includes(uuid));
  return { nodes, a, b, away, pass, purgeAfter, hasTrace };
};

describe("a creation that a purged deletion has missed", () => {
  it.each(["delete", "keep-winner"] as const)("is listed on every node until %s", async (action) => {
    const { a, away, hasTrace, nodes, pass, purgeAfter } = await openCluster();
    const ann = await save(away);
    pass(1);
    await a.replica.delete(await save(a));
    await purgeAfter(30);
    expect((await a.replica.lookup(ann)).kind).toBe("absent");
    await restart(a);
    const other = await save(away, "bob");
    await heal(nodes);
    for (const node of nodes) expect(await conflictsAt(node)).toMatchObject([{ kind: "deletion", uuid: ann }]);
    await away.replica.resolveConflict((await conflictsAt(away))[0]?.id as string, { action });
    await heal(nodes);
    await expectConverged(nodes);
    const found = await Promise.all([ann, other].map(async (uuid) => (await a.replica.lookup(uuid)).kind));
    expect([found, await conflictsAt(a)]).toEqual([[action === "delete" ? "tombstone" : "live", "live"], []]);
    await outcomeOf(a.replica.purge());
    expect(await hasTrace(ann)).toBe(false);
  });

  it("is listed after more than a year, when only a trace of the UUID is left", async () => {
    const { a, away, hasTrace, nodes, pass, purgeAfter } = await openCluster();
    const ann = await save(away);
    pass(1);
    await a.replica.delete(await save(a));
    for (const days of [30, 366, 366]) await purgeAfter(days);
    expect(await hasTrace(ann)).toBe(false);
    await heal(nodes);
    for (const node of nodes) expect(await conflictsAt(node)).toMatchObject([{ kind: "deletion", uuid: ann }]);
  });

  it.for([1, 3])("is listed if it comes from a site that only pullFrom serves, after %d purges", async (purges) => {
    const { hq, hq2, north, south, sync } = await openShops({ kinds });
    const nodes = [hq, hq2, north, south];
    await north.replica.create({ kind: "person", area: "north" });
    await sync();
    const ann = await save(north);
    for (const { clock } of nodes) clock.advance(DAY_MS);
    await hq.replica.create({ kind: "person", area: "north", name: "ann" }, { uuid: ann });
    await hq.replica.delete(ann);
    const connect = () => new Promise<never>(() => undefined);
    for (let count = 0; count < purges; count += 1) {
      for (const { clock } of nodes) clock.advance(30 * DAY_MS);
      hq.replica.setPartners([{ origin: originOf(hq2), type: "mutual-pull", automaticRefresh: false, connect }]);
      await heal([hq, hq2]);
      expect(await hq.replica.purge()).toMatchObject({ kind: "purged" });
    }
    admit(hq, [north, south]);
    expect((await hq.replica.lookup(ann)).kind).toBe("absent");
    for (let round = 0; round < 3; round += 1) await sync();
    expect(await conflictsAt(hq)).toMatchObject([{ kind: "deletion", uuid: ann }]);
  });
});

it("a creation after the deletion is a new entry", async () => {
  const { a, away, nodes, pass, purgeAfter } = await openCluster();
  await a.replica.delete(await save(a));
  pass(1);
  const ann = await save(away);
  await purgeAfter(30);
  await heal(nodes);
  expect([(await a.replica.lookup(ann)).kind, await conflictsAt(a)]).toEqual(["live", []]);
});

it("a node keeps a purged UUID only for a partner that is offline, and at most for a year", async () => {
  const { a, hasTrace, nodes, pass, purgeAfter } = await openCluster();
  const shared = await save(a);
  await a.replica.delete(shared);
  pass(1);
  await heal(nodes);
  pass(1);
  const [saved, drawn] = [await save(a, "bob"), await a.replica.create({ kind: "person" })];
  for (const uuid of [saved, drawn]) await a.replica.delete(uuid);
  await purgeAfter(30);
  expect(await Promise.all([shared, saved, drawn].map(hasTrace))).toEqual([false, true, false]);
  await purgeAfter(366);
  expect(await hasTrace(saved)).toBe(false);
});

it.each([1, 30])("the conflict of an update after %d days says whether a restore may lack children", async (days) => {
  const { a, away, nodes, pass, purgeAfter } = await openCluster();
  const ann = await a.replica.create({ kind: "person" });
  const bob = await a.replica.create({ kind: "person" });
  await a.replica.create({ kind: "badge", person: ann });
  const badge = await a.replica.create({ kind: "badge", person: bob });
  await heal(nodes);
  await away.replica.modify(ann, { name: "ann" });
  await away.replica.modify(badge, { text: "gold" });
  pass(1);
  for (const uuid of [ann, badge]) await a.replica.delete(uuid);
  await purgeAfter(days);
  await heal(nodes);
  for (const node of nodes) {
    const warned = (await conflictsAt(node)).map(({ message, uuid }) => [uuid, message.includes("children")]);
    expect(Object.fromEntries(warned)).toEqual({ [ann]: days === 30, [badge]: false });
  }
});
