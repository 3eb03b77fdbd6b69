import { expect, test } from "vitest";
import { ServiceNetwork, type ServiceNode } from "../testing/service-network.js";

const join = async (inviter: ServiceNode, node: ServiceNode, role?: "reader"): Promise<ServiceNode> => {
  await node.service.join((await inviter.service.invite(role && { role })).token);
  return node;
};

/** Runs rounds of exchanges, and calls `check` after each round. */
const runRounds = async (nodes: readonly ServiceNode[], count: number, check = (): void => undefined) => {
  for (let round = 0; round < count; round += 1) {
    for (const node of nodes) await node.service.exchange();
    check();
  }
};

/** Creates a cluster, and restarts its nodes to end the additional links of their joins. */
const createCluster = async (size: number) => {
  const network = new ServiceNetwork();
  const first = network.node("n0");
  const nodes = [first];
  while (nodes.length < size) nodes.push(await join(first, network.node(`n${nodes.length}`)));
  await runRounds(nodes, 2);
  for (const node of nodes) node.start();
  await runRounds(nodes, 2);
  return { network, first, nodes };
};

const suppliersOf = ({ service }: ServiceNode): string[] =>
  service.partners([]).members.flatMap(({ origin, type }) => (type === "allow-pull" ? [] : [origin]));

const consumersOf = ({ service }: ServiceNode) => service.peerFacts?.().regularConsumers ?? [];

test.for([5, 6, 8])("the regular consumers keep their links to an unreachable member among %i nodes", async (size) => {
  const { network, first: lost, nodes } = await createCluster(size);
  const consumers = nodes.filter((node) => consumersOf(lost).includes(node.origin));
  expect(consumers).toHaveLength(size === 5 ? 4 : 3);
  network.nodes.delete(lost.origin);
  await runRounds(nodes.slice(1), 14, () => {
    for (const consumer of consumers) {
      expect(suppliersOf(consumer)).toContain(lost.origin);
      expect(suppliersOf(consumer).length, "three reachable suppliers and the lost member").toBeGreaterThanOrEqual(4);
    }
  });
});

test("the suppliers of a read-only member notice that the member does not respond", async () => {
  const { network, first, nodes } = await createCluster(6);
  const reader = await join(first, network.node("reader"), "reader");
  await runRounds([...nodes, reader], nodes.length);
  const suppliers = nodes.filter((node) => consumersOf(node).includes(reader.origin));
  const unresponsive = () => suppliers.flatMap(({ service }) => service.peerFacts?.().unresponsive);
  expect(unresponsive()).toEqual([]);
  network.nodes.delete(reader.origin);
  await runRounds(nodes, nodes.length);
  expect(unresponsive()).toEqual([reader.origin, reader.origin, reader.origin]);
});

test("an outbound-only node expects its partners in a ring to pull, but no node expects it to pull", async () => {
  const { network, first, nodes } = await createCluster(6);
  const laptop = await join(first, network.caller("laptop"));
  await runRounds([...nodes, laptop], 2);
  laptop.start();
  expect(laptop.service.partners([]).members.map(({ isOccasional }) => isOccasional)).toEqual([false, false]);
  expect(nodes.flatMap(consumersOf)).not.toContain(laptop.origin);
});
