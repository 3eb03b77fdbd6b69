import type { Uuid } from "@concordat/crdt";
import type { KindReplica, Kinds } from "@concordat/replica";
import type { SimulatedNode } from "../node/simulated-node.js";
import { SeededRandom } from "../seeded-random.js";
import { members, replicaOf } from "./members.js";
import { refreshNode } from "./replace-content.js";
import { SETTINGS } from "./settings.js";
import type { World } from "./world.js";

/** The fraction of the seeds with sites that run the check. */
const CHECKED_SHARE = 0.5;

/** Areas that no site reads, but to which every site may give entries. */
const [NEW_OWNER, THIRD_PARTY] = ["site-new-owner", "site-third-party"];

/** A write must arrive within this time, which outlasts a stalled connection. */
const DELIVERY_MS = 3 * SETTINGS.deadlines.idleMs;

/**
 * Checks that a site cannot change an entry that has left its area by saving the entry's key again. The site forgets
 * the entry in a refresh, or is replaced under the same name. This function writes, so call it after the other checks.
 */
export const checkReusedKey = async (world: World): Promise<void> => {
  const random = SeededRandom.of(world.plan.seed, 71);
  const writers = world.nodes.filter((node) => world.isSite(node.index) && areaOf(node) !== undefined);
  if (writers.length === 0 || !random.chance(CHECKED_SHARE)) return;
  const site = random.pick(writers);
  const area = areaOf(site) as string;
  const save = (node: SimulatedNode, label: string): Promise<Uuid> => {
    const saving = (replicaOf(node) as KindReplica<Kinds>).kinds.stock?.save({ area, sku: "reused", label });
    return world.until(saving as Promise<Uuid>, `a save on node ${node.index}`);
  };
  const uuid = await save(random.pick([site, hubOf(world, site)]), "first");
  const read = async (node: SimulatedNode) => (await world.until(replicaOf(node).get(uuid), "a read"))?.attributes;
  const move = (node: SimulatedNode, to: string) => world.until(replicaOf(node).modify(uuid, { area: to }), "a move");
  const awaitArea = async (nodes: readonly SimulatedNode[], wanted: string): Promise<void> => {
    for (const node of nodes)
      await expectSoon(
        world,
        `Node ${node.index} lacks ${uuid} in ${wanted}.`,
        async () => (await read(node))?.area === wanted,
      );
  };
  await awaitArea([site, ...members(world)], area);
  await move(random.pick([site, ...members(world)]), NEW_OWNER);
  await awaitArea(members(world), NEW_OWNER);

  const isReplaced = random.chance(0.5);
  await forgetDepartures(world, site, isReplaced);
  if ((await save(site, "second")) !== uuid) return;
  world.count(isReplaced ? "key-reused-after-replacement" : "key-reused-after-refresh");
  const target = random.pick([area, area, NEW_OWNER, THIRD_PARTY]);
  if (target !== area) await move(site, target);

  const isListed = async (): Promise<boolean> => {
    const { conflicts } = await world.until(replicaOf(hubOf(world, site)).conflicts(), "listing conflicts");
    return conflicts.some((conflict) => conflict.uuid === uuid);
  };
  await expectSoon(world, `No conflict lists the second entry ${uuid} of site ${site.index}.`, isListed);
  await world.pass(2 * SETTINGS.pollIntervalMs);
  for (const hub of members(world)) {
    const first = await read(hub);
    if (first?.area !== NEW_OWNER || first.label !== "first")
      world.fail(
        "content",
        `Site ${site.index} has changed the entry ${uuid} of another area to ${JSON.stringify(first)}.`,
      );
  }
  if (target === area && (await read(site))?.label !== "second")
    world.fail("content", `Site ${site.index} has lost its entry ${uuid}, whose key it had reused.`);
};

const areaOf = (site: SimulatedNode): string | undefined => site.replica?.status().site?.writes[0];

const hubOf = (world: World, site: SimulatedNode): SimulatedNode =>
  members(world).find(({ origin }) => origin === replicaOf(site).status().site?.follows) as SimulatedNode;

/** Gives a site a new copy, which has no trace of the entries that have left its area. */
const forgetDepartures = async (world: World, site: SimulatedNode, isReplaced: boolean): Promise<void> => {
  const { origin } = hubOf(world, site);
  if (isReplaced) {
    site.end({ unsynced: "lost", isSilent: false, downMs: undefined });
    site.emptyDisk();
    site.start();
    await world.settle();
  } else await world.until(refreshNode(world, site, origin), `the refresh of site ${site.index}`);
  await expectSoon(world, `Site ${site.index} gets no new copy.`, async () => areaOf(site) !== undefined);
};

const expectSoon = async (world: World, problem: string, isMet: () => Promise<boolean>): Promise<void> => {
  const untilMs = world.time.nowMs + DELIVERY_MS;
  while (!(await isMet())) {
    if (world.time.nowMs > untilMs) world.fail("convergence", problem);
    await world.pass(500);
  }
};
