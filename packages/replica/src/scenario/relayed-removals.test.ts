import { describe, expect, it, onTestFinished } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { purgeRowsThrough } from "../database/key-space.js";
import { type AttributeChanges, REMOVE } from "../index.js";
import { backupOf, inPieces, rowsOfBackup } from "../testing/backups.js";
import { admit, follow, give } from "../testing/sites.js";
import { closeAll, heal, pullOnce, type TestNode, testNode, topology } from "../testing/test-topology.js";

const DAY_MS = 86_400_000;
const RIGHTS = () => ({ reads: ["all", "shop"], writes: ["shop"] });
const OPTIONS = { attributes: { tags: { merge: "set" }, labels: { merge: "map" } } } as const;

/** Each case has the lost hub's write, and the writes that remove its value. */
const CASES: Record<string, [AttributeChanges, ...AttributeChanges[]]> = {
  "a register": [{ title: "lost" }, { title: REMOVE }],
  "a register that was overwritten first": [{ title: "lost" }, { title: "other" }, { title: REMOVE }],
  "a map key": [{ labels: { set: { de: "lost" } } }, { labels: REMOVE }],
  "a set element": [{ tags: { add: ["lost"] } }, { tags: { remove: ["lost"] } }],
  "a set element, next to another write": [{ tags: { add: ["lost"] } }, { tags: { add: ["new"], remove: ["lost"] } }],
};

const countEntriesWithRemovals = async (node: TestNode) => {
  const prefix = purgeRowsThrough(0).from?.[0];
  return rowsOfBackup(await backupOf(node)).filter(({ key }) => key[0] === prefix).length;
};

/** Starts three hubs and two sites. The write of the hub `lost` reaches only the sites. */
const openChain = async (write: AttributeChanges, { area = "shop", isCreatedTwice = false } = {}) => {
  const [hub, second, lost] = (await topology(["hub", "second", "lost"], OPTIONS)) as [TestNode, TestNode, TestNode];
  const [site, other] = [await testNode("site", OPTIONS), await testNode("other", OPTIONS)];
  const nodes = [hub, second, lost, site, other];
  onTestFinished(() => closeAll(nodes));
  const uuid = await hub.replica.create({ area });
  if (isCreatedTwice) await second.replica.create({ area }, { uuid });
  const deleted = await hub.replica.create({ area: "shop" });
  await heal([hub, second, lost]);
  for (const node of [hub, lost]) admit(node, [site, other], RIGHTS);
  await lost.replica.modify(uuid, write);
  for (const node of [site, other]) await follow(node, lost);

  const pass = (days: number) => {
    for (const { clock } of nodes) clock.advance(days * DAY_MS);
  };
  const purge = async () => {
    hub.replica.setPartners([]);
    await outcomeOf(hub.replica.purge());
    admit(hub, [site, other], RIGHTS);
  };
  const read = async ({ replica }: TestNode) => JSON.stringify((await replica.get(uuid))?.attributes);
  pass(1);
  return {
    hub,
    second,
    lost,
    site,
    other,
    uuid,
    read,
    purge,
    meet: async (node: TestNode) => {
      await node.replica.create({ area: "shop" });
      await follow(node, hub);
      await give(node, hub);
      await follow(node, hub);
    },
    modify: async ({ replica }: TestNode, writes: AttributeChanges[]) => {
      for (const changes of writes) await replica.modify(uuid, changes);
    },
    /** Purges a later deletion, so that a node that has missed it must rejoin or fetch a new copy. */
    outlastPurge: async () => {
      await hub.replica.delete(deleted);
      pass(21);
      await purge();
    },
    expectRemoved: async (...readers: TestNode[]) => {
      for (const reader of readers) {
        expect(await read(reader)).toContain(area);
        expect(await read(reader)).not.toContain("lost");
      }
    },
  };
};

describe.each(Object.entries(CASES))("a lost hub's value in %s", (_, [write, ...removals]) => {
  it.each([false, true])(
    "stays removed after an old backup is restored (two creations: %s)",
    async (isCreatedTwice) => {
      const { hub, second, site, ...chain } = await openChain(write, { isCreatedTwice });
      await chain.meet(site);
      await heal([hub, second]);
      expect(await chain.read(second)).toContain("lost");
      const backup = await backupOf(second);
      await chain.modify(hub, removals);
      await heal([hub, second]);
      await chain.outlastPurge();
      await second.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
      await pullOnce(second, hub);
      await heal([hub, second]);
      await chain.expectRemoved(hub, second);
    },
  );

  it("stays removed when a hub and a site return from a long outage", async () => {
    const { hub, second, site, ...chain } = await openChain(write);
    await chain.meet(site);
    await heal([hub, second]);
    await chain.modify(hub, removals);
    await second.replica.create({});
    await chain.outlastPurge();
    await heal([hub, second]);
    await chain.meet(site);
    await chain.expectRemoved(hub, second, site);
  });

  it("stays removed if a site has removed it before any other hub had it", async () => {
    const { hub, other, site, ...chain } = await openChain(write);
    await chain.modify(site, removals);
    await chain.meet(site);
    await chain.outlastPurge();
    await chain.meet(other);
    await chain.meet(site);
    await chain.expectRemoved(hub, other, site);
  });

  it("stays removed after an operator has rejected it", async () => {
    const { hub, other, site, ...chain } = await openChain(write, { area: "all" });
    await chain.meet(site);
    const { conflicts } = await hub.replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "waiting" }]);
    for (const { id } of conflicts) await hub.replica.resolveConflict(id, { action: "keep-winner" });
    await chain.outlastPurge();
    await chain.meet(other);
    await chain.expectRemoved(hub, other);
  });

  it("stays removed when the hub returns after the purge of its removal", async () => {
    const { hub, lost, site, ...chain } = await openChain(write);
    await chain.meet(site);
    await chain.modify(hub, removals);
    await chain.outlastPurge();
    expect(await countEntriesWithRemovals(hub)).toBe(0);
    await heal([hub, lost]);
    await chain.purge();
    await chain.expectRemoved(hub, lost);
  });
});

it.each(["shop", "all"])(
  "a site does not return a purged tombstone with a lost hub's value in the area %s",
  async (area) => {
    const { hub, site, uuid, ...chain } = await openChain({ title: "lost" }, { area });
    await chain.meet(site);
    for (const { id } of (await hub.replica.conflicts()).conflicts)
      await hub.replica.resolveConflict(id, { action: "keep-loser" });
    await hub.replica.delete(uuid);
    await follow(site, hub);
    await chain.outlastPurge();
    await chain.meet(site);
    expect([hub.replica.status().totals.tombstones, (await hub.replica.conflicts()).conflicts]).toEqual([0, []]);
  },
);
