/*
 * A hub is restored from a backup, and gets a later change back from a site. No version vector covers that change, so
 * the entry's tombstone can never be purged. The tombstone must lose its values, and the entry must stay deleted.
 */

import type { Uuid } from "@concordat/crdt";
import { describe, expect, it, onTestFinished } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { REMOVE } from "../api/removal.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { admit, follow, give } from "../testing/sites.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

const DAY_MS = 86_400_000;
const SECRET = "Mustermann";
const RIGHTS = () => ({ reads: ["all", "shop"], writes: ["shop"] });
const OPTIONS = {
  attributes: { tags: { merge: "set" }, labels: { merge: "map" }, customer: { reference: true } },
} as const;
const VALUES = { name: SECRET, tags: [SECRET], labels: { [SECRET]: 1 } };

const holdsSecret = async (node: TestNode) => Buffer.from(await backupOf(node)).includes(SECRET);

const restore = ({ replica }: TestNode, backup: Uint8Array) =>
  replica.restore({ backup: inPieces(backup), discardLocalChanges: true });

/** Starts a hub and a site, and makes the hub lose the creation or the deletion of a customer. */
const openChain = async (lost: "creation" | "deletion", area = "shop") => {
  const [hub, site, second] = [
    await testNode("hub", OPTIONS),
    await testNode("site", OPTIONS),
    await testNode("second", OPTIONS),
  ];
  const nodes = [hub, site, second];
  onTestFinished(() => closeAll(nodes));
  const meet = async () => {
    await site.replica.create({ area: "shop" });
    await follow(site, hub);
    await give(site, hub);
    for (const { id, kind } of (await hub.replica.conflicts()).conflicts)
      if (kind === "waiting") await hub.replica.resolveConflict(id, { action: "keep-loser" });
    await follow(site, hub);
  };
  const pass = async (days: number) => {
    for (const { clock } of nodes) clock.advance(days * DAY_MS);
    await hub.replica.delete(await hub.replica.create({}));
    hub.replica.setPartners([]);
    for (const { replica } of [hub, site]) await outcomeOf(replica.purge());
    admit(hub, [site], RIGHTS);
  };
  await hub.replica.create({ area: "shop" });
  admit(hub, [site], RIGHTS);
  await follow(site, hub);
  const early = await backupOf(hub);
  const uuid = await hub.replica.create({ area, ...VALUES });
  await meet();
  const backup = lost === "creation" ? early : await backupOf(hub);
  if (lost === "deletion") await hub.replica.delete(uuid);
  await follow(site, hub);
  await restore(hub, backup);
  await meet();
  return { hub, site, second, uuid, meet, pass };
};

const expectDeleted = async (uuid: Uuid, ...nodes: TestNode[]) => {
  for (const { name, replica } of nodes) {
    expect(await replica.get(uuid), name).toBeUndefined();
    expect((await replica.conflicts()).conflicts, name).toEqual([]);
  }
  await expectSound(nodes);
};

describe.each(["creation", "deletion"] as const)("a tombstone whose %s is uncovered", (lost) => {
  it.each(["shop", "all"])("loses its values at the usual age, in the area %s", async (area) => {
    const { hub, site, uuid, meet, pass } = await openChain(lost, area);
    if (lost === "creation") await hub.replica.delete(uuid);
    await meet();
    await pass(6);
    expect([await holdsSecret(hub), await holdsSecret(site)]).toEqual([true, true]);
    await pass(2);
    expect([await holdsSecret(hub), await holdsSecret(site)]).toEqual([false, false]);
    await meet();
    await expectDeleted(uuid, hub, site);
  });

  it("is not filled again by a site that still has the values", async () => {
    const { hub, site, uuid, meet, pass } = await openChain(lost, "all");
    if (lost === "creation") await hub.replica.delete(uuid);
    await meet();
    const backup = await backupOf(site);
    await pass(30);
    await restore(site, backup);
    await follow(site, hub);
    await give(site, hub);
    await expectDeleted(uuid, hub, site);
    expect(await holdsSecret(hub)).toBe(false);
  });
});

describe("the tombstone of an entry that no lost write has changed", () => {
  /** Deletes another customer some days after the restore, and returns on which day the hub purges its tombstone. */
  const countDaysUntilPurge = async (daysAfterRestore: number): Promise<number> => {
    const { hub, site, meet, pass } = await openChain("deletion");
    await pass(daysAfterRestore);
    const uuid = await hub.replica.create({ area: "shop", ...VALUES });
    await meet();
    await hub.replica.delete(uuid);
    await meet();
    await pass(0.5);
    let days = 0;
    for (; days < 30 && (await hub.replica.lookup(uuid)).kind === "tombstone"; days += 1) await pass(1);
    await meet();
    await expectDeleted(uuid, hub, site);
    expect([await holdsSecret(hub), await holdsSecret(site)]).toEqual([false, false]);
    return days;
  };

  it.each([7, 60])("is purged at the usual age if it was deleted %i days after a restore", async (days) => {
    expect(await countDaysUntilPurge(days)).toBe(7);
  });

  it.each([0, 4])("waits until the lost write is 14 days old if it was deleted after %i days", async (days) => {
    expect(await countDaysUntilPurge(days)).toBe(14 - days);
  });
});

describe("an erased entry", () => {
  it("stays deleted when a site returns from a backup in which the entry is live", async () => {
    const { hub, site, uuid, meet, pass } = await openChain("creation");
    const backup = await backupOf(site);
    await hub.replica.delete(uuid);
    await meet();
    await pass(30);
    await restore(site, backup);
    await meet();
    await expectDeleted(uuid, hub, site);
    await pass(1);
    expect([await holdsSecret(hub), await holdsSecret(site)]).toEqual([false, false]);
  });

  it.each([
    { how: "a rejoin", hasArea: true },
    { how: "a rejoin", hasArea: false },
    { how: "a restore", hasArea: true },
    { how: "a restore", hasArea: false },
  ])("stays deleted after $how of a full node (with an area: $hasArea)", async ({ how, hasArea }) => {
    const { hub, second, uuid, pass } = await openChain("creation");
    if (!hasArea) await hub.replica.modify(uuid, { area: REMOVE });
    await refreshFrom(second, hub);
    const backup = await backupOf(second);
    await hub.replica.delete(uuid);
    if (how === "a restore") await heal([hub, second]);
    await pass(30);
    await pass(30);
    if (how === "a restore") await restore(second, backup);
    await second.replica.create({});
    await heal([hub, second]);
    await expectDeleted(uuid, hub, second);
    await pass(30);
    await heal([hub, second]);
    await pass(30);
    await outcomeOf(second.replica.purge());
    await heal([hub, second]);
    expect([await holdsSecret(hub), await holdsSecret(second)]).toEqual([false, false]);
    await expectConverged([hub, second]);
  });

  it.each(["hub", "second"])("comes back whole with a late update, if the %s pulls first", async (first) => {
    const { hub, second, uuid, pass } = await openChain("creation");
    await hub.replica.modify(uuid, { town: "Bonn" });
    await refreshFrom(second, hub);
    await hub.replica.delete(uuid);
    await second.replica.modify(uuid, { phone: "123" });
    await pass(30);
    await pass(30);
    expect(await holdsSecret(hub)).toBe(false);
    await (first === "hub" ? pullOnce(hub, second) : pullOnce(second, hub));
    await heal([hub, second]);
    const { conflicts } = await hub.replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "deletion" }]);
    await hub.replica.resolveConflict(conflicts[0]?.id as string, { action: "keep-loser" });
    expect((await hub.replica.get(uuid))?.attributes).toEqual({ area: "shop", ...VALUES, town: "Bonn", phone: "123" });
  });

  it.each(["copies first", "gives first", "has lost the right to write", "has seen the entry leave"])(
    "comes back whole with the late update of a site that %s",
    async (situation) => {
      const { hub, site, uuid, meet, pass } = await openChain("creation");
      await hub.replica.modify(uuid, { town: "Bonn" });
      await meet();
      await site.replica.modify(uuid, { phone: "123" });
      if (situation === "has seen the entry leave") {
        await hub.replica.modify(uuid, { area: "depot" });
        await follow(site, hub);
        await hub.replica.modify(uuid, { area: "shop" });
      }
      await hub.replica.delete(uuid);
      await pass(30);
      await pass(30);
      expect(await holdsSecret(hub)).toBe(false);
      if (situation === "has lost the right to write") admit(hub, [site], () => ({ ...RIGHTS(), writes: ["all"] }));
      if (situation === "gives first") await give(site, hub);
      await meet();
      const { conflicts } = await hub.replica.conflicts();
      expect(conflicts).toMatchObject([{ kind: "deletion" }]);
      await hub.replica.resolveConflict(conflicts[0]?.id as string, { action: "keep-loser" });
      expect((await hub.replica.get(uuid))?.attributes).toEqual({
        area: "shop",
        ...VALUES,
        town: "Bonn",
        phone: "123",
      });
    },
  );

  it("is not reported as a loss by a node that still has its values, and takes a new copy", async () => {
    const { hub, second, uuid, pass } = await openChain("creation");
    await hub.replica.modify(uuid, { town: "Bonn" });
    await refreshFrom(second, hub);
    await hub.replica.delete(uuid);
    await pass(8);
    expect([await holdsSecret(hub), await holdsSecret(second)]).toEqual([false, true]);
    expect(await refreshFrom(second, hub)).toMatchObject({ kind: "refreshed", discarded: 0 });
    await expectDeleted(uuid, hub, second);
  });

  it("is no longer offered as the target of a reference conflict", async () => {
    const { hub, uuid, pass } = await openChain("creation");
    await hub.replica.create({ customer: uuid });
    await hub.replica.delete(uuid);
    const targets = async () => (await hub.replica.conflicts()).conflicts.map(({ target }) => target?.uuid);
    expect(await targets()).toEqual([uuid]);
    await pass(8);
    expect(await targets()).toEqual([undefined]);
  });
});

it("a tombstone with a deletion conflict keeps its values, and the conflict can be resolved after 60 days", async () => {
  const { hub, site, uuid, meet, pass } = await openChain("creation");
  await site.replica.modify(uuid, { phone: "123" });
  await hub.replica.delete(uuid);
  await meet();
  for (let week = 0; week < 8; week += 1) await pass(7.5).then(meet);
  const { conflicts } = await hub.replica.conflicts();
  expect(conflicts).toMatchObject([{ kind: "deletion" }]);
  await hub.replica.resolveConflict(conflicts[0]?.id as string, { action: "keep-loser" });
  await meet();
  for (const { replica } of [hub, site])
    expect((await replica.get(uuid))?.attributes).toEqual({ area: "shop", ...VALUES, phone: "123" });
});
