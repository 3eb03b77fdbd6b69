// A cluster that is too large to link every pair of nodes goes through a restart, a partition, an unreachable member, a
// removal, a restore and a join. Every node sells during each event. Afterwards, every node must match the ledger, and
// must report no problem.
import { randomUUID } from "node:crypto";
import { expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import { Ledger } from "./ledger.js";
import { Network } from "./network.js";
import { addFullNode, backUp, findConditions, findOtherMemberCounts, listConflicts, restore } from "./operator.js";
import { MINUTE_MS, SECOND_MS, SimulatedTime } from "./simulated-time.js";

const { CONCORDAT_SIZES_NODES } = process.env;
const NODES = Number(CONCORDAT_SIZES_NODES ?? 8);
/** The alert `ConcordatNeedsAttention` fires when one series of `concordat_condition` has lasted this long. */
const ALERT_AFTER_MS = 5 * MINUTE_MS;
const SCRAPE_INTERVAL_MS = 30 * SECOND_MS;
/** The time that a node may take to notice a fault. */
const NOTICE_MS = MINUTE_MS;

class Cluster {
  readonly time = SimulatedTime.start();
  readonly network = new Network();
  nodes: TestNode[] = [];
  readonly #ledger = new Ledger();
  readonly #stock = randomUUID();
  #sales = 0;

  static async start(): Promise<Cluster> {
    const cluster = new Cluster();
    const first = await addFullNode(cluster.network);
    await first.ask("POST", "/v1/admin/kinds", { stock: { area: { type: "string" }, units: { merge: "counter" } } });
    const attributes = { kind: "stock", area: "all", units: 0 };
    await first.ask("POST", "/v1/transactions", { operations: [{ op: "create", uuid: cluster.#stock, attributes }] });
    cluster.nodes.push(first);
    while (cluster.nodes.length < NODES) await cluster.join();
    await cluster.sell();
    await cluster.settle();
    return cluster;
  }

  node(at: number): TestNode {
    return this.nodes.at(at) as TestNode;
  }

  async join(): Promise<void> {
    this.nodes.push(await addFullNode(this.network, this.node(0)));
  }

  /** On each node, creates an order and decrements the counter that all nodes share. */
  async sell(nodes: readonly TestNode[] = this.nodes): Promise<void> {
    for (const node of nodes) {
      this.#sales += 1;
      const [uuid, attributes] = [randomUUID(), { area: "all", number: this.#sales }];
      const operations = [
        { op: "create", uuid, attributes },
        { op: "modify", uuid: this.#stock, attributes: { units: { increment: -1 } } },
      ];
      await node.ask("POST", "/v1/transactions", { operations });
      this.#ledger.record(uuid, attributes);
      this.#ledger.record(this.#stock, { kind: "stock", area: "all", units: -this.#sales });
    }
  }

  async settle(): Promise<void> {
    await this.time.untilNone(() => this.#ledger.compareFullNodes(this.nodes));
    await this.time.untilNone(() => findOtherMemberCounts(this.nodes, this.nodes.length));
    await this.time.untilNone(() => findConditions(this.nodes));
  }
}

const restartAll = async (cluster: Cluster): Promise<void> => {
  await cluster.sell();
  await Promise.all(cluster.nodes.map((node) => node.stop()));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  await cluster.sell();
};

/** The nodes of each half must find each other, and agree among themselves. */
const partition = async (cluster: Cluster): Promise<void> => {
  const { network, nodes, time } = cluster;
  const sideOf = (node: TestNode | undefined): number => nodes.indexOf(node as TestNode) % 2;
  network.block((from, to) => sideOf(from) !== sideOf(to));
  await cluster.sell();
  await time.untilNone(async () => {
    const states = new Set<string>();
    for (const node of nodes) states.add(await node.digest());
    return states.size === 2 ? [] : [`The two halves have ${states.size} different states.`];
  }, 10 * MINUTE_MS);
  network.heal();
};

/** A firewall closes one member's port. The member still pulls, but its own writes reach nobody. */
const unreachableMember = async (cluster: Cluster): Promise<void> => {
  const { network, nodes, time } = cluster;
  const member = cluster.node(3);
  network.block((_, to) => to === member);
  await cluster.sell(nodes.filter((node) => node !== member));
  await time.pass(NOTICE_MS);
  let lasting = await scrapeConditions(nodes);
  await cluster.sell([member]);
  for (let waitedMs = 0; waitedMs < ALERT_AFTER_MS; waitedMs += SCRAPE_INTERVAL_MS) {
    await time.pass(SCRAPE_INTERVAL_MS);
    const current = await scrapeConditions(nodes);
    lasting = lasting.filter((series) => current.includes(series));
  }
  expect.soft(lasting, "the conditions that fire an alert").not.toEqual([]);
  expect.soft((await member.run("status")).exitCode, "the exit code of status on the member").not.toBe(0);
  network.heal();
};

/** One node's machine vanishes, and an administrator removes that member a minute later. */
const removal = async (cluster: Cluster): Promise<void> => {
  const lost = cluster.node(-2);
  await lost.stop();
  cluster.nodes = cluster.nodes.filter((node) => node !== lost);
  await cluster.sell();
  await cluster.time.pass(MINUTE_MS);
  await cluster.node(0).json("members", "remove", lost.origin);
  await cluster.sell();
};

const restoreOne = async (cluster: Cluster): Promise<void> => {
  const node = cluster.node(2);
  await backUp(node);
  await cluster.sell();
  await cluster.settle();
  await restore(node);
  await cluster.sell();
};

const joinOne = async (cluster: Cluster): Promise<void> => {
  await Promise.all([cluster.sell([...cluster.nodes]), cluster.join()]);
  await cluster.sell();
};

/** Returns the series of `concordat_condition` that can fire an alert. */
const scrapeConditions = async (nodes: readonly TestNode[]): Promise<string[]> => {
  const series: string[] = [];
  for (const { origin, socketPath } of nodes) {
    const { body } = await fetchOnce({ socketPath, path: "/metrics" });
    for (const [line] of body.matchAll(/^concordat_condition\{.*\} 1$/gm))
      if (!line.includes('severity="note"')) series.push(`${origin} ${line}`);
  }
  return series;
};

it(
  `${NODES} full nodes lose nothing in a restart, a partition, an unreachable member, a removal, a restore and a join`,
  async () => {
    const cluster = await Cluster.start();
    for (const event of [restartAll, partition, unreachableMember, removal, restoreOne, joinOne]) {
      await event(cluster);
      await cluster.settle();
    }
    for (const node of cluster.nodes) {
      expect(await listConflicts(node)).toEqual([]);
      expect((await node.verify()).problems).toEqual([]);
    }
  },
  campaignTimeoutMs(CONCORDAT_SIZES_NODES),
);
