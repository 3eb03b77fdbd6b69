import type { Channel } from "@concordat/protocol";
import type { PartnerOptions } from "@concordat/replica";
import type { NodeProcess, SimulatedNode } from "../node/simulated-node.js";
import type { Edge } from "../schedule/topology.js";
import { SETTINGS } from "./settings.js";
import type { World } from "./world.js";

/** Configures the two nodes of an edge as each other's partners. */
export const linkNodes = (world: World, { from, to, pulls }: Edge): void => {
  const [left, right] = [world.node(from), world.node(to)];
  const typeAt = (end: "from" | "to"): PartnerOptions["type"] =>
    pulls === "both" ? "mutual-pull" : pulls === end ? "pull" : "allow-pull";
  left.partners.set(to, partnerOptions(world, left, right, typeAt("from")));
  right.partners.set(from, partnerOptions(world, right, left, typeAt("to")));
};

export const unlinkNodes = (world: World, { from, to }: Edge): void => {
  world.node(from).partners.delete(to);
  world.node(to).partners.delete(from);
};

/** Returns the options that `from` uses to connect to its partner `to`. */
export const partnerOptions = (
  world: World,
  from: SimulatedNode,
  to: SimulatedNode,
  type: PartnerOptions["type"],
): PartnerOptions => ({
  origin: to.origin,
  type,
  automaticRefresh: world.plan.automaticRefresh[from.index] ?? true,
  calls: world.isCaller(to.index),
  site: world.isSite(to.index) ? world.siteWrites?.rights.of(to.index) : undefined,
  connect: (signal) => {
    const { process } = from;
    if (process === undefined) return new Promise(() => undefined);
    if (world.isCaller(to.index)) return nextCall(process, to.origin, signal);
    return world.network.connect(process, to.index, to.origin, signal);
  },
});

/** Waits for the next connection from an outbound-only node, until the handshake deadline. */
const nextCall = async ({ calls, clock }: NodeProcess, origin: string, signal: AbortSignal): Promise<Channel> => {
  const found = new AbortController();
  const deadline = new AbortController();
  void clock.sleep(SETTINGS.deadlines.handshakeMs, found.signal).then(() => deadline.abort());
  try {
    return await calls.next(origin, signal, deadline.signal);
  } finally {
    found.abort();
  }
};
