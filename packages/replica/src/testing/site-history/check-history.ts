import { expect } from "vitest";
import { backupOf } from "../backups.js";
import { shownAt } from "../sites.js";
import { expectSound } from "../test-topology.js";
import { FIXED_UUID, FULL_NODES, NODES, SITES, SiteWorld } from "./site-world.js";

type Shown = Awaited<ReturnType<typeof shownAt>>;

/**
 * Runs a sequence of steps, reconnects all nodes, accepts all waiting writes, and checks the guarantees in
 * packages/replica/src/replication/site/README.md.
 *
 * @param history steps of `SiteWorld`, separated by semicolons.
 * @param gives the areas to which the sites may move entries.
 */
export const checkHistory = async (history: string, gives?: readonly string[]): Promise<void> => {
  const world = await SiteWorld.open(gives);
  try {
    for (const step of history.split(";").filter(Boolean)) await world.play(step);
    await expectNoLeak(world);
    await settle(world);
    await expectNoLeak(world);
    const all = await shownAt(world.node("h1"));
    await expectConvergence(world, all);
    await expectNothingLost(world, all);
    expectFamiliesTogether(all);
    const keys = Object.values(all).flatMap(({ area, sku }) => (sku ? [`${area} ${sku}`] : []));
    expect(keys, "each saved key has one entry").toEqual([...new Set(keys)]);
    await expectSound(NODES.map((name) => world.node(name)));
  } finally {
    await world.close();
  }
};

const ROUNDS_MAX = 10;

const settle = async (world: SiteWorld): Promise<void> => {
  // Most waiting writes need no decision once the full nodes have synced with each other.
  await world.syncAll();
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const isInSync = await world.syncAll();
    let decisions = 0;
    for (const name of FULL_NODES) decisions += await world.decide(world.node(name), true);
    if (isInSync && decisions === 0) return;
  }
  expect.fail(`The nodes still exchange changes after ${ROUNDS_MAX} rounds.`);
};

const expectNoLeak = async (world: SiteWorld): Promise<void> => {
  for (const site of SITES) {
    const stored = Buffer.from(await backupOf(world.node(site)));
    const leaked = world.ledger.secretsFor(site).filter((mark) => stored.includes(mark));
    expect(leaked, `values of other areas at ${site}`).toEqual([]);
  }
};

const expectConvergence = async (world: SiteWorld, all: Shown): Promise<void> => {
  const hub = world.node("h1");
  expect(await shownAt(world.node("h2"))).toEqual(all);
  // Each site has its own entry under the fixed UUID.
  const withoutFixed = ({ [FIXED_UUID]: _, ...others }: Shown): Shown => others;
  for (const name of SITES) {
    const site = world.node(name);
    const part = await shownAt(hub, world.rightsOf(name).reads);
    expect(withoutFixed(await shownAt(site)), name).toEqual(withoutFixed(part));
    const uncovered = [...site.replica.ruv()].filter(
      ([server, { seen }]) => seen > (hub.replica.ruv().get(server)?.seen ?? 0),
    );
    expect(uncovered, `rows of ${name} that h1 does not cover`).toEqual([]);
  }
};

const expectNothingLost = async (world: SiteWorld, all: Shown): Promise<void> => {
  const { entries, excused } = world.ledger;
  const known = new Set(await world.marksAt(world.node("h1")));
  expect(world.discardedAtSites, "entries that a site has discarded").toEqual([]);
  for (const [uuid, { isDeleted, isKeyed, isRejected, marks, mayReturn }] of entries) {
    if (isRejected) continue;
    const entry = all[uuid];
    if (isDeleted && !mayReturn) expect(entry, "a deleted entry").toBeUndefined();
    if (entry && !isKeyed) expect(entry.count, `the counter of ${marks}`).toBe((entry.marks as string[]).length);
    expect(
      marks.filter((mark) => !excused.has(mark) && !known.has(mark)),
      "lost writes",
    ).toEqual([]);
  }
};

const expectFamiliesTogether = (all: Shown): void => {
  const isInCycle = (uuid: string): boolean => {
    const visited = new Set<string>();
    for (let next = uuid; all[next]; next = all[next]?.parent as string) {
      if (visited.has(next)) return next === uuid;
      visited.add(next);
    }
    return false;
  };
  for (const [uuid, { area, parent }] of Object.entries(all)) {
    const target = all[parent as string];
    if (target && !isInCycle(uuid)) expect(area, `the area of the child ${uuid}`).toBe(target.area);
  }
};
