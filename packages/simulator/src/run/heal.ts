import type { PartnerStatus } from "@concordat/replica";
import { EPOCH_MICROS } from "../clock/node-clock.js";
import { storedStates } from "../disk/stored-states.js";
import { claims, nodeKeyOf, type RecordedChange } from "../model/history.js";
import { recordingWriter } from "../model/recording-replica.js";
import type { SimulatedNode } from "../node/simulated-node.js";
import { Violation } from "../violation.js";
import { NEXT_SCHEMA } from "../workload.js";
import { heldByAnybody, members } from "./members.js";
import { linkNodes, partnerOptions } from "./partners.js";
import { refreshNode } from "./replace-content.js";
import { SETTINGS } from "./settings.js";
import { scrapSiteCopy } from "./site-copies.js";
import type { World } from "./world.js";

const ROUND_MS = 2 * SETTINGS.pollIntervalMs;
/** Messages in transit arrive within this time, and may cause the nodes to diverge again. */
const IN_FLIGHT_MS = 1_000;
/** Stalled connections time out within this time. */
export const DEADLINES_MS = 2 * SETTINGS.deadlines.idleMs;

export interface Healed {
  /** The number of rounds until the nodes converged. Each round lasts two poll intervals. */
  readonly rounds: number;
  /**
   * The time from the start of the first round until the nodes converged. The rounds start once all faults have ended,
   * the nodes have restarted, and simulated time has caught up with any future timestamps.
   */
  readonly equalAfterMs: number;
  /** The entries that existed on any node when all faults ended. Empty unless some changes have new IDs. */
  readonly held: ReadonlySet<string>;
}

/**
 * Ends all faults and writes, and waits until the nodes have converged (invariant 1). The simulated operators follow
 * the advice in the link statuses. They also refresh a pull-only node that has extra changes, and refresh all nodes
 * together if a fork is still unresolved after half of the rounds.
 */
export const heal = async (world: World): Promise<Healed> => {
  endFaults(world);
  await startAll(world);
  await world.pass(60_000, () => world.nodes.every(isAtRest));
  const held = await heldByAnybody(world);
  for (const states of world.survivingStates()) world.counters.note(states);
  await passFutureStamps(world);
  const roundsMax = Math.ceil(DEADLINES_MS / ROUND_MS) + 2 * world.nodes.length + 6;
  const startMs = world.time.nowMs;
  for (let round = 0; round < roundsMax; round += 1) {
    if (round > 0) await actAsOperator(world, round > roundsMax / 2);
    if (round > 1) await refreshPullOnly(world);
    if (round === Math.ceil(roundsMax / 2)) allowStampsAhead(world);
    if (round === Math.ceil(roundsMax / 2) && world.history.forkedWriter) await refreshTogether(world);
    for (const replica of world.running) replica.pullNow();
    await world.pass(ROUND_MS, () => isEqual(world));
    const equalAfterMs = world.time.nowMs - startMs;
    if (isEqual(world)) await world.pass(IN_FLIGHT_MS);
    if (isEqual(world)) return { rounds: round + 1, equalAfterMs, held };
  }
  throw new Violation("convergence", `the nodes did not converge within ${roundsMax} rounds: ${differences(world)}`);
};

const isAtRest = ({ process }: SimulatedNode): boolean => process?.writes === 0 && process.replacement === undefined;

const endFaults = (world: World): void => {
  world.say("all faults end");
  world.network.heal();
  for (const [original, copy] of world.siteCopies) scrapSiteCopy(world, original, copy);
  const hasNext = world.nodes.some(({ schema }) => schema === NEXT_SCHEMA);
  for (const edge of world.edges) if (!world.node(edge.from).partners.has(edge.to)) linkNodes(world, edge);
  for (const node of world.nodes) {
    node.faults.heal();
    // A process with a failed disk would restart shortly anyway, so restart it now.
    if (node.process?.storage.hasFailed) node.end({ unsynced: "lost", isSilent: false, downMs: undefined });
    node.clock.putRight();
    node.process?.power.cutAfter(Number.POSITIVE_INFINITY, "middle", () => undefined);
    if (hasNext) node.schema = NEXT_SCHEMA;
  }
};

const startProcesses = async (world: World): Promise<void> => {
  const isUp = (): boolean => world.nodes.every(({ replica }) => replica !== undefined);
  for (const node of world.nodes) node.start();
  await world.settle();
  for (let wait = 0; wait < 100 && !isUp(); wait += 1) {
    await world.pass(1_000, isUp);
    for (const node of world.nodes) node.start();
    await world.settle();
  }
};

const startAll = async (world: World): Promise<void> => {
  await startProcesses(world);
  for (const node of world.nodes) {
    // A process exits shortly after its disk fails, which may happen while this loop is setting another node's schema.
    if (node.replica === undefined) await startProcesses(world);
    const { replica, index } = node;
    if (replica === undefined) throw new Violation("crash-recovery", `node ${index} failed to start`);
    node.setPartners();
    if (replica.schema !== node.schema)
      await world.until(replica.setSchema(node.schema), `setting the schema of node ${index}`);
  }
};

/** A clock skew limit that exceeds the error of any simulated clock. */
const SKEW_RAISED_MS = 1_000 * 24 * 3_600_000;

/**
 * The run does not wait for timestamps further in the future than this, because the node that wrote them will correct
 * them.
 */
const STAMPED_AHEAD_MS_MAX = 24 * 3_600_000;

/** Waits until the nodes accept the changes that were rejected for having timestamps in the future. */
const passFutureStamps = async (world: World): Promise<void> => {
  const stamps = world.nodes.flatMap(({ ruv }) => [...ruv.values()].map(({ seen }) => seen));
  const aheads = stamps.map((stamp) => (stamp - EPOCH_MICROS) / 1_000 - world.time.nowMs);
  const aheadMs = Math.max(...aheads.filter((ms) => ms < STAMPED_AHEAD_MS_MAX));
  if (aheadMs > 0) await world.pass(aheadMs);
};

/**
 * Raises `max_clock_skew` on all nodes, as an operator would, so that they accept changes with future timestamps. This
 * is needed if several nodes have such changes, because no node is then allowed to correct the timestamps.
 */
const allowStampsAhead = (world: World): void => {
  if (world.isUnattended || !world.nodes.some(({ isStampedAhead }) => isStampedAhead)) return;
  world.say("an operator configures all nodes to accept changes with future timestamps");
  world.count("skew-raised");
  for (const { isStampedAhead, origin } of world.nodes) if (isStampedAhead) world.exempt("skew-raised", origin);
  world.clockSkewMaxMs = SKEW_RAISED_MS;
  for (const replica of world.running) replica.adjust({ clockSkewMaxMs: SKEW_RAISED_MS });
};

/** Returns whether the nodes have converged. Equal version vectors are not enough while a link still reports a fork. */
const isEqual = (world: World): boolean => areVectorsEqual(world) && !(world.history.hasNewIds && isHealing(world));

const isHealing = ({ running }: World): boolean =>
  running.some((replica) =>
    replica.status().partners.some(({ state }) => state === "unwilling" || state === "duplicate-server-uuid"),
  );

const areVectorsEqual = (world: World): boolean => {
  const [first, ...others] = members(world);
  if (first?.replica === undefined || !others.every((other) => isSeenEqual(first, other))) return false;
  const { supplyOnly } = world.plan;
  if (supplyOnly === undefined) return true;
  const { domain, ruv, server } = world.node(supplyOnly);
  if (domain !== first.domain) return false;
  // A restored node can still be the only one with the changes of its former server UUID.
  const isDue = (change: RecordedChange): boolean => change.node === supplyOnly && !change.mayBeMissing;
  if (!world.history.changes.filter(isDue).every((change) => claims(first.ruv, change))) return false;
  const own = [...ruv].filter(([writer]) => server !== undefined && nodeKeyOf(writer) === nodeKeyOf(server));
  return own.every(([writer, { seen }]) => (first.ruv.get(writer)?.seen ?? 0) >= seen);
};

const isSeenEqual = (left: SimulatedNode, right: SimulatedNode): boolean => {
  return right.replica !== undefined && claimsAllOf(left, right) && claimsAllOf(right, left);
};

/** Returns whether `left`'s version vector covers `right`'s. A missing row is treated as zero. */
const claimsAllOf = (left: SimulatedNode, right: SimulatedNode): boolean => {
  for (const [server, { seen }] of right.ruv) if ((left.ruv.get(server)?.seen ?? 0) < seen) return false;
  return true;
};

/** The link states that require a refresh, which only an operator can authorize. */
const NEEDS_REFRESH: ReadonlySet<PartnerStatus["state"]> = new Set([
  "refresh-required",
  "domain-mismatch",
  "no-overlap",
  "duplicate-server-uuid",
]);

/**
 * Follows the advice in the link statuses as an operator would, one refresh at a time. If a refresh is rejected, tries
 * the next node that needs a refresh.
 *
 * @param picksDomain whether the operators agree on one of several new domains. A node between two of them would
 * otherwise be refreshed back and forth.
 */
const actAsOperator = async (world: World, picksDomain: boolean): Promise<void> => {
  for (const node of world.nodes) {
    if (world.isUnattended && world.isSite(node.index)) continue;
    const { replica } = node;
    const isSource = (partner: PartnerStatus): boolean =>
      !isAstray(world, node, partner) && !(picksDomain && isInLaterDomain(world, node, partner));
    const asked = replica?.status().partners.find((partner) => needsRefresh(partner) && isSource(partner));
    if (asked === undefined) continue;
    if (asked.type === "allow-pull") {
      linkBothWays(world, node, asked.origin);
      return;
    }
    if (await refresh(world, node, asked.origin)) return;
    if (!world.isInDomain(node)) await seedEmptyPartner(world, asked.origin);
  }
};

/**
 * A node that has entries rejects a refresh from an empty partner, so the operator writes an entry if the partner at
 * `origin` has none.
 */
const seedEmptyPartner = async (world: World, origin: string): Promise<void> => {
  const mayWrite = (one: SimulatedNode): boolean => world.isInDomain(one) && one.index !== world.plan.pullOnly;
  const isDomainEmpty = world.survivingStates().every((states) => states.length === 0);
  // Other nodes may have entries, but those entries might reach the partner only through the node that needs the
  // refresh.
  const node = (isDomainEmpty ? members(world) : world.nodes.filter((one) => one.origin === origin)).find(mayWrite);
  if (node?.replica === undefined || storedStates(node.disk).length > 0) return;
  world.say(`an operator writes an entry on node ${node.index}, because it is empty`);
  const writing = recordingWriter(node.replica, node, world.history).transact((transaction) => transaction.create({}));
  await world.until(writing, `a write at node ${node.index}`);
};

/** Lets a supply-only node pull from a partner. Without pulling, the node cannot find its fork point. */
const linkBothWays = (world: World, node: SimulatedNode, origin: string): void => {
  const partner = world.nodes.find((other) => other.origin === origin);
  if (partner === undefined) return;
  world.say(`an operator configures node ${node.index} and node ${partner.index} to pull from each other`);
  linkNodes(world, { from: node.index, to: partner.index, pulls: "both" });
  for (const each of [node, partner]) each.setPartners();
};

/**
 * Refreshes all nodes while every other link is down. If several nodes hold changes that were since moved to a new
 * server UUID, a node that is refreshed alone would pull those changes again from another node
 * (packages/replica/src/lineage/README.md).
 */
const refreshTogether = async (world: World): Promise<void> => {
  const [asked] = world.nodes.flatMap(({ replica }) => replica?.status().partners ?? []).filter(needsRefresh);
  const source = world.nodes.find(({ origin }) => origin === asked?.origin) ?? world.node(0);
  world.say(`all nodes are refreshed from ${source.origin}, with all links down`);
  world.count("refreshed-together");
  for (const { replica } of world.nodes) replica?.setPartners([]);
  for (const node of world.nodes) {
    if (node === source || node.replica === undefined) continue;
    node.replica.setPartners([partnerOptions(world, node, source, "pull")]);
    world.exempt("refreshed-together", node.origin);
    await refresh(world, node, source.origin);
    node.replica.setPartners([]);
  }
  for (const node of world.nodes) node.setPartners();
};

/**
 * Refreshes the pull-only node if it has changes that its partner lacks. No partner pulls from that node, so those
 * changes must be discarded.
 */
const refreshPullOnly = async (world: World): Promise<void> => {
  const { pullOnly } = world.plan;
  const node = pullOnly === undefined ? undefined : world.node(pullOnly);
  const partner = world.nodes.find(({ index }) => node?.partners.has(index));
  if (node?.replica === undefined || partner === undefined || claimsAllOf(partner, node)) return;
  await refresh(world, node, partner.origin);
};

/**
 * Returns whether `partner` started a new domain on an empty disk. In that case the partner needs the refresh, not
 * `node`.
 */
const isAstray = (world: World, node: SimulatedNode, { origin }: PartnerStatus): boolean => {
  const partner = world.nodes.find((other) => other.origin === origin);
  return partner !== undefined && !world.isInDomain(partner) && world.isInDomain(node);
};

/** Returns whether both nodes are in new domains, and the UUID of the partner's domain sorts after that of `node`. */
const isInLaterDomain = (world: World, node: SimulatedNode, { origin }: PartnerStatus): boolean => {
  const partner = world.nodes.find((other) => other.origin === origin);
  if (partner === undefined || world.isInDomain(partner) || world.isInDomain(node)) return false;
  return (partner.domain ?? "") > (node.domain ?? "");
};

const needsRefresh = ({ state }: PartnerStatus): boolean => NEEDS_REFRESH.has(state);

const refresh = async (world: World, node: SimulatedNode, from: string): Promise<boolean> => {
  world.say(`the operator of node ${node.index} refreshes it from ${from}`);
  world.count("refreshed-by-operator");
  return world.until(refreshNode(world, node, from), `the refresh of node ${node.index}`);
};

const differences = (world: World): string => {
  const links = world.nodes.flatMap(({ index, replica }) =>
    (replica?.status().partners ?? [])
      .filter(({ state }) => state !== "in-sync" && state !== "supply-only")
      .map(({ origin, message }) => `node ${index} to ${origin}: ${message}`),
  );
  if (links.length > 0) return links.slice(0, 3).join("; ");
  return members(world)
    .map(
      ({ index, ruv }) =>
        `node ${index}: ${[...ruv]
          .map(([server, { seen }]) => `${server.slice(0, 8)}@${seen % 1e9}`)
          .sort()
          .join(" ")}`,
    )
    .join("; ");
};
