import { outcomeOf } from "../api/failed-outcome.js";
import type { HistoryEvent, PartnerOptions } from "../index.js";
import { follow, give, rightsOf } from "./sites.js";
import { closeAll, originOf, pullOnce, refreshFrom, restart, type TestNode, testNode } from "./test-topology.js";

/** A link is named after the node that it connects to the hub. */
export const LINK_NAMES = ["office", "spare", "north", "south"] as const;

export type LinkName = (typeof LINK_NAMES)[number];
export type NodeName = LinkName | "hub";

const isSite = (name: string): boolean => name === "north" || name === "south";

/** A hub with two full partners and two sites, which replicate only on request. The office keeps an audit log. */
export class AuditedChain {
  readonly log: HistoryEvent[] = [];

  private constructor(readonly nodes: Readonly<Record<NodeName, TestNode>>) {}

  static async open(): Promise<AuditedChain> {
    const options = { area: "area", onDiscard: async () => undefined };
    const hub = await testNode("hub", { ...options, history: true });
    await hub.replica.create({ area: "all" });
    const others: [LinkName, TestNode][] = [];
    for (const name of LINK_NAMES) others.push([name, await testNode(name, options)]);
    const chain = new AuditedChain({ hub, ...Object.fromEntries(others) } as Record<NodeName, TestNode>);
    chain.#setPartners("hub");
    for (const [name, node] of others) {
      await (isSite(name) ? follow(node, hub) : refreshFrom(node, hub));
      chain.#setPartners(name);
    }
    await chain.syncAll();
    await chain.audit();
    return chain;
  }

  /** Replicates over one link in both directions, and lets each node learn what the other has. */
  async sync(name: LinkName): Promise<void> {
    const [node, { hub }] = [this.nodes[name], this.nodes];
    for (let round = 0; round < 2; round += 1) {
      await give(node, hub);
      await (isSite(name) ? follow(node, hub) : pullOnce(node, hub));
      // A site that has fetched a new copy has lost its list of partners.
      if (node.replica.status().partners.length === 0) this.#setPartners(name);
    }
  }

  async syncAll(): Promise<void> {
    for (const name of [...LINK_NAMES, ...LINK_NAMES]) await this.sync(name);
  }

  /** Lets time pass, replicates over the given links, and purges on every node. */
  async elapse(ms: number, online: readonly LinkName[]): Promise<void> {
    for (const { clock } of Object.values(this.nodes)) clock.advance(ms);
    for (const name of online) await this.sync(name);
    for (const { replica } of Object.values(this.nodes)) await outcomeOf(replica.purge());
  }

  async restart(name: NodeName): Promise<void> {
    await restart(this.nodes[name]);
    this.#setPartners(name);
  }

  /** Starts a follower at the log's last position, and stops it after `eventsMax` events. Returns the new events. */
  async audit(eventsMax = Number.POSITIVE_INFINITY): Promise<HistoryEvent[]> {
    const start = this.log.length;
    const { replica } = this.nodes.office;
    const [after, since] = [this.log.at(-1)?.position, { ts: 0, server: replica.serverUuid }];
    for await (const event of replica.followHistory({ after, since, follow: false }))
      if (this.log.push(event) - start >= eventsMax) break;
    return this.log.slice(start);
  }

  close(): Promise<void> {
    return closeAll(Object.values(this.nodes));
  }

  #setPartners(name: NodeName): void {
    const partners = (name === "hub" ? LINK_NAMES : (["hub"] as const)).map(
      (other): PartnerOptions => ({
        origin: originOf(this.nodes[other]),
        type: "mutual-pull",
        automaticRefresh: false,
        calls: true,
        connect: () => new Promise(() => undefined),
        ...(isSite(other) && { site: rightsOf(this.nodes[other]) }),
      }),
    );
    this.nodes[name].replica.setPartners(partners);
  }
}
