import { ProtocolError } from "@concordat/protocol";
import { ReplicaError } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { isBetween } from "../../schedule/topology.js";
import { linkNodes, unlinkNodes } from "../partners.js";
import type { World } from "../world.js";

export const partition = (world: World, _: SimulatedNode, { side, ms, way }: ActionOf<"partition">): boolean => {
  const inside = new Set(side.map((index) => index % world.nodes.length));
  const pairs: (readonly [number, number])[] = [];
  for (const { from, to } of world.edges) {
    if (inside.has(from) === inside.has(to)) continue;
    const [within, without] = inside.has(from) ? [from, to] : [to, from];
    if (way !== "in") pairs.push([within, without]);
    if (way !== "out") pairs.push([without, within]);
  }
  if (pairs.length === 0) return false;
  world.count(way === "both" ? "partition" : "one-way-partition");
  for (const [from, to] of pairs) world.network.block(from, to);
  const { partitions } = world.network;
  world.time.after(ms, () => {
    if (partitions !== world.network.partitions) return;
    for (const [from, to] of pairs) world.network.unblock(from, to);
  });
  return true;
};

export const slow = (world: World, _: SimulatedNode, { from, to, extraMs, ms }: ActionOf<"slow">): void => {
  world.network.slowDown(from, to, extraMs);
  world.network.slowDown(to, from, extraMs);
  world.time.after(ms, () => {
    world.network.slowDown(from, to, undefined);
    world.network.slowDown(to, from, undefined);
  });
};

/** Opens a second connection alongside the link, so that both pull at the same time. */
export const duplicate = (world: World, node: SimulatedNode, { from, to }: ActionOf<"duplicate">): boolean => {
  const { process, replica } = node;
  const partner = node.partners.get(to);
  if (!process?.power.isOn || replica === undefined || partner === undefined || partner.type === "allow-pull")
    return false;
  const pulling = partner.connect(new AbortController().signal).then((channel) => {
    world.count("connection-duplicated");
    return outcomeOf(replica.pullFrom(channel, { connect: partner.connect }));
  });
  world.watch(`a second pull by node ${from} from ${to}`, pulling, mayEndPull);
  return true;
};

const mayEndPull = (error: unknown): boolean =>
  error instanceof ProtocolError ||
  (error instanceof ReplicaError && error.code === "closed") ||
  isDuplicateChange(error);

/**
 * Returns whether the error means that the pull found two divergent histories under one server UUID. The pull reports
 * this and applies nothing.
 */
const isDuplicateChange = (error: unknown): boolean => error instanceof Error && error.name === "DuplicateChangeError";

export const removePartner = (
  world: World,
  _: SimulatedNode,
  { edge: index, ms }: ActionOf<"partner-removed">,
): boolean => {
  const edge = world.edges[index % world.edges.length];
  if (edge === undefined || !world.node(edge.from).partners.has(edge.to)) return false;
  world.count("partner-removed");
  const both = [world.node(edge.from), world.node(edge.to)];
  unlinkNodes(world, edge);
  for (const node of both) node.setPartners();
  world.time.after(ms, () => {
    if (world.node(edge.from).partners.has(edge.to)) return;
    world.count("partner-added");
    linkNodes(world, edge);
    for (const node of both) node.setPartners();
  });
  return true;
};

export const addPartner = (world: World, _: SimulatedNode, { from, to }: ActionOf<"partner-added">): boolean => {
  const pairs = strangers(world);
  const pair = pairs[(from * world.nodes.length + to) % Math.max(1, pairs.length)];
  if (pair === undefined) return false;
  world.count("partner-added");
  const edge = { from: pair[0], to: pair[1], pulls: "both" as const };
  world.edges.push(edge);
  linkNodes(world, edge);
  for (const index of pair) world.node(index).setPartners();
  return true;
};

/**
 * Reconnects to all partners, as a daemon does after a certificate change. Partners accept the old certificate until
 * they have received the new certificate.
 */
export const renew = (world: World, { replica, partners }: SimulatedNode): boolean => {
  if (replica === undefined || partners.size === 0) return false;
  world.count("partner-renewed");
  for (const { origin } of partners.values()) replica.reconnectPartner(origin, { both: true });
  return true;
};

/** Returns the pairs of nodes that are not partners yet, but may become partners. */
const strangers = (world: World): readonly (readonly [number, number])[] => {
  const { plan, nodes, edges } = world;
  const plain = nodes.map(({ index }) => index).filter((index) => index !== plan.supplyOnly && index !== plan.pullOnly);
  return plain.flatMap((left, at) =>
    plain
      .slice(at + 1)
      .filter((right) => !(world.isCaller(left) && world.isCaller(right)))
      .filter((right) => !edges.some((edge) => isBetween(edge, left, right)))
      .map((right) => [left, right] as const),
  );
};
