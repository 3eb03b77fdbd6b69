import { admitMember } from "../admit-member.js";
import { memberSecret } from "../member-key.js";
import { foundMembership } from "../membership.js";
import type { SimulatedNode } from "./simulated-node.js";
import type { SimulatedTopology } from "./simulated-topology.js";

/**
 * Simulates the repairs that operators make once the network is healthy. The operators admit waiting nodes, approve
 * recoveries, rejoin cloned and rejected nodes, and correct the configuration of nodes without membership support.
 */
export const settle = (topology: SimulatedTopology): void => {
  for (const administrator of topology.members.filter((node) => node.isAdministrator)) {
    for (const key of administrator.view.waiting) {
      const { membership, secret } = administrator.disk;
      const admission = admitMember(membership, secret, { key, role: "writer" }, topology.nowMs);
      administrator.take(admission.map(({ bytes }) => bytes));
    }
  }
  // The minority side of a partition may have removed every administrator, and may now reject the other side.
  for (const node of topology.members)
    if (!node.view.members.some(({ role }) => role === "administrator")) node.recognize(node.key);
  approveRecoveries(topology);
  if (!topology.members.some((node) => node.isAdministrator)) foundNewCluster(topology);
  const whole = largestPart(topology);
  for (const node of topology.up.filter(({ knowsMembership }) => knowsMembership)) {
    // A node must also rejoin if it still considers itself a member but is isolated. Either it was removed, or it was
    // admitted by a self-promoted administrator that the cluster no longer accepts.
    const isCutOff = node.isMember ? !whole.has(node) || isUnknown(node, topology) : !topology.removed.has(node.key);
    if (node.isInUseElsewhere || isCutOff) topology.join("administrator", node, [...whole]);
  }
  topology.removeDead();
  for (const node of topology.up) if (!node.knowsMembership) topology.connectByTables(node);
};

/**
 * Simulates running `members approve` on each node, for every self-promoted administrator that is known to the node.
 */
const approveRecoveries = (topology: SimulatedTopology): void => {
  const recognized = new Set(topology.up.flatMap(({ disk }) => disk.membership.recognized));
  for (const node of topology.up) for (const key of recognized) if (node.knowsMembership) node.recognize(key);
};

/**
 * Returns whether most other members reject the node. The node may have been admitted by a self-promoted administrator
 * that those members cannot approve.
 */
const isUnknown = (node: SimulatedNode, topology: SimulatedTopology): boolean => {
  const others = topology.members.filter((other) => other !== node);
  const knowing = others.filter(({ view }) => view.members.some(({ key }) => key === node.key));
  return knowing.length < others.length / 2;
};

/**
 * Creates a new cluster on one node when no member can become an administrator. The other nodes then join the new
 * cluster.
 */
const foundNewCluster = (topology: SimulatedTopology): void => {
  const node = topology.up.find(({ knowsMembership }) => knowsMembership);
  if (node === undefined) return;
  const secret = memberSecret(topology.chance.bytes(32));
  node.begin({ ...node.disk, secret, membership: foundMembership(secret.key) });
  node.describeItself(topology.nowMs);
};

/**
 * Returns the largest connected group of members. Two groups are disconnected if all members that they had in common
 * have been replaced.
 */
const largestPart = (topology: SimulatedTopology): ReadonlySet<SimulatedNode> => {
  let largest: ReadonlySet<SimulatedNode> = new Set();
  for (const start of topology.members) {
    if (largest.has(start)) continue;
    const part = new Set([start]);
    // Iterating over a set also visits the elements that are added during the loop.
    for (const node of part)
      for (const other of topology.members) if (knows(node, other) || knows(other, node)) part.add(other);
    const isAble = [...part].some(({ isAdministrator }) => isAdministrator);
    if (isAble && part.size > largest.size) largest = part;
  }
  return largest;
};

/** Returns whether `node` would connect to `other`, and both belong to the same cluster. */
const knows = (node: SimulatedNode, other: SimulatedNode): boolean =>
  node.disk.membership.founder === other.disk.membership.founder &&
  node.partners.some(({ origin, type }) => origin === other.disk.origin && type !== "allow-pull");
