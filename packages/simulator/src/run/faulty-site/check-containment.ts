import type { SimulatedNode } from "../../node/simulated-node.js";
import { STALL_MS } from "../../schedule/rushes.js";
import { SeededRandom } from "../../seeded-random.js";
import { stallDisk } from "../actions/disks.js";
import { partition } from "../actions/links.js";
import { expectEqual } from "../equal-nodes.js";
import { verify } from "../final-checks.js";
import { heal } from "../heal.js";
import { members, replicaOf } from "../members.js";
import { SETTINGS } from "../settings.js";
import type { World } from "../world.js";
import { FaultySite } from "./faulty-site.js";
import { DETECTABLE, DETECTABLE_IF_FIXED, type Forgery, type Scene, UNDETECTABLE } from "./forgeries.js";
import { createTills, sell, type Till, tillProblem } from "./tills.js";

const EVENTS = 32;
/** The fraction of the events that happen during a rush, if the run has rushes. */
const RUSH_SHARE = 0.25;
/** The fraction of runs that end with a forgery that no hub can detect. */
const UNDETECTABLE_SHARE = 0.3;
/** Sales must arrive within this time, which outlasts a stalled connection and the next offer of waiting writes. */
const DELIVERY_MS = 3 * SETTINGS.deadlines.idleMs;

/**
 * Continues a run with sites after it has converged. First, a hub fails. Then a faulty site sends forgeries, while the
 * honest nodes sell, crash and are partitioned. The hubs must keep opening, and every sale must arrive without an
 * operator.
 */
export const checkContainment = async (world: World): Promise<void> => {
  const random = SeededRandom.of(world.plan.seed, 51);
  const hubs = members(world);
  const tills = await createTills(world);
  const siteTills = tills.filter(({ site }) => site);
  await expectSales(world, world.nodes, tills);
  // A hub's clone lacks the links that were removed when it was made, so a site may know only one of several hubs.
  const switchable = siteTills.filter(({ site }) => (site?.partners.size ?? 0) > 1);
  if (switchable.length > 0) await expectFailover(world, random.pick(switchable));

  const faulty = new FaultySite(world);
  const scenesFor = (some: readonly Till[]): Scene[] =>
    hubs.flatMap((hub) => some.map((till) => ({ world, random, faulty, hub, till })));
  faulty.join();
  await misbehave(world, random, scenesFor(tills));
  world.network.heal();
  await expectSales(world, hubs, tills);
  for (const hub of hubs) await expectReopens(world, hub);
  expectQuotaKept(world, faulty);
  faulty.remove();
  for (const hub of hubs) await discardWaiting(world, hub);
  if (world.forgedEntries.size > 0) return;
  await heal(world);
  await expectEqual(world);

  if (!random.chance(UNDETECTABLE_SHARE)) return;
  faulty.join();
  const scene = random.pick(scenesFor(siteTills));
  if (hubs.length > 1 && random.chance(0.5)) await isolate(world, scene.hub);
  world.exempt("forgery-undetectable", scene.till.uuid);
  await forge(scene, UNDETECTABLE);
  world.network.heal();
  await world.pass(2 * SETTINGS.pollIntervalMs);
  for (const hub of hubs) await expectReopens(world, hub);
  await expectSales(world, hubs, tills);
};

const misbehave = async (world: World, random: SeededRandom, scenes: readonly Scene[]): Promise<void> => {
  // A hub merges a site's waiting writes to one entry, so a second forgery would not be judged on its own.
  const unused = new Set(scenes);
  const forgeries = world.plan.siteFeatures?.fixesAreas ? DETECTABLE_IF_FIXED : DETECTABLE;
  for (let event = 0; event < EVENTS && unused.size > 0; event += 1) {
    if (world.plan.faults.rush && random.chance(RUSH_SHARE)) await beginRush(world, random, scenes);
    const [draw, node] = [random.fraction(), random.pick(world.nodes)];
    if (draw < 0.06) crash(node, random.between(100, 6_000));
    else if (draw < 0.12)
      partition(world, node, { kind: "partition", side: [node.index], ms: random.between(500, 6_000), way: "both" });
    else if (draw < 0.35) {
      const { hub, till } = random.pick(scenes);
      await sell(world, till.site ?? hub, till);
    } else {
      const scene = random.pick([...unused]);
      if (await forge(scene, forgeries)) unused.delete(scene);
    }
    await world.pass(random.between(0, 400));
  }
};

/** Makes a sale of each honest site wait for its hub's write lock, so that the next forgery may join the sales. */
const beginRush = async (world: World, random: SeededRandom, scenes: readonly Scene[]): Promise<void> => {
  for (const hub of members(world)) {
    stallDisk(world, hub, { kind: "disk-stall", node: hub.index, ms: STALL_MS });
    if (hub.replica) world.watch(`a write at node ${hub.index}`, hub.replica.create({ area: "rush" }));
  }
  for (const node of world.nodes) {
    const own = scenes.filter(({ till }) => till.site === node);
    if (own.length > 0) await sell(world, node, random.pick(own).till);
  }
};

/** Sends one of `forgeries`, if the current state allows it. Returns whether it did. */
const forge = async (scene: Scene, forgeries: Readonly<Record<string, Forgery>>): Promise<boolean> => {
  const { hub, random, till, world } = scene;
  const [name, forgery] = random.pick(Object.entries(forgeries));
  if (hub.replica === undefined || (await forgery(scene)) === false) return false;
  world.say(`node ${hub.index} was sent ${name} for ${till.uuid}`);
  world.count(name);
  return true;
};

const crash = (node: SimulatedNode, downMs?: number): void => node.end({ unsynced: "lost", isSilent: false, downMs });

const blockOtherHubs = (world: World, { index }: SimulatedNode): void => {
  for (const other of members(world)) if (other.index !== index) world.network.block(index, other.index);
};

/** Restarts a hub without its links to the other hubs. */
const isolate = (world: World, hub: SimulatedNode): Promise<void> => {
  blockOtherHubs(world, hub);
  return expectReopens(world, hub);
};

/** Checks that a site delivers its own sale and the last sale of its hub, while that hub stays down. */
const expectFailover = async (world: World, till: Till): Promise<void> => {
  const site = till.site as SimulatedNode;
  const failing = members(world).find(
    ({ origin }) => origin === replicaOf(site).status().site?.follows,
  ) as SimulatedNode;
  blockOtherHubs(world, failing);
  await sell(world, failing, till);
  await expectSales(world, [site], [till]);
  await sell(world, site, till);
  crash(failing);
  world.network.heal();
  await expectSales(
    world,
    members(world).filter((hub) => hub !== failing),
    [till],
  );
  world.count("failover-delivered");
  await expectReopens(world, failing);
};

/** Waits until `nodes` return every sale in the tills of their areas. */
const expectSales = async (world: World, nodes: readonly SimulatedNode[], tills: readonly Till[]): Promise<void> => {
  const untilMs = world.time.nowMs + DELIVERY_MS;
  for (const node of nodes)
    for (const till of tills) {
      if (world.forgedEntries.has(till.uuid) || (world.isSite(node.index) && till.site !== node)) continue;
      for (;;) {
        const problem = node.replica ? await tillProblem(world, node, till) : `Node ${node.index} does not start.`;
        if (problem === undefined) break;
        if (world.time.nowMs > untilMs) world.fail("nothing-lost", problem);
        await world.pass(1_000);
      }
    }
};

const expectReopens = async (world: World, hub: SimulatedNode): Promise<void> => {
  crash(hub);
  hub.start();
  await world.settle();
  await world.pass(DELIVERY_MS, () => hub.replica !== undefined);
  await verify(world, hub);
};

const expectQuotaKept = (world: World, { tag }: FaultySite): void => {
  const hubs = members(world);
  const writers = [...replicaOf(world.node(0)).ruv().keys()].filter((writer) => writer.endsWith(tag));
  if (writers.length > hubs.length * SETTINGS.siteWriterQuota)
    world.fail("content", `The faulty site added ${writers.length} rows to the version vector.`);
};

const discardWaiting = async (world: World, hub: SimulatedNode): Promise<void> => {
  const replica = replicaOf(hub);
  const { conflicts } = await world.until(replica.conflicts(), `the conflicts of node ${hub.index}`);
  const cause = conflicts.find(({ resolutions }) => resolutions.includes("discard"))?.cause;
  if (cause === undefined) return;
  const discarding = replica.resolveConflict(cause, { action: "discard" }).catch((error: { code?: string }) => {
    // A forged value stops being a conflict once the version vector covers its change ID.
    if (error.code !== "conflict_not_found") throw error;
  });
  await world.until(discarding, "discarding waiting writes");
  world.count("waiting-discarded");
};
