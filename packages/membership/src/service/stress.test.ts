import { expect, it } from "vitest";
import { codeOf, expectEachOther, ServiceNetwork, type ServiceNode } from "../testing/service-network.js";

/** The number of seeds. `npm run campaign membership` uses 50. */
const ROUNDS = Number(process.env.CONCORDAT_STRESS_ROUNDS ?? 5);
const FIRST_SEED = Number(process.env.CONCORDAT_STRESS_SEED ?? 1);
const ACTS = 40;
const NODES = ["a", "b", "c", "d", "e", "f"];

const isAdministrator = ({ service }: ServiceNode): boolean =>
  service.role === "administrator" && service.removal === undefined && !service.isInUseElsewhere;

/** Simulates operators on several machines who act without coordinating. */
class Operators {
  readonly network: ServiceNetwork;
  readonly nodes: readonly ServiceNode[];

  constructor(seed: number) {
    this.network = new ServiceNetwork(seed);
    const { chance } = this.network;
    this.network.delay = async () => {
      for (let turns = chance.below(4); turns > 0; turns -= 1) await new Promise(setImmediate);
    };
    this.nodes = NODES.map((name) => this.network.node(name));
  }

  /** Performs one random action, which may be rejected or interrupted. */
  async act(): Promise<unknown> {
    const { chance } = this.network;
    const [node, other] = [chance.pick(this.nodes), chance.pick(this.nodes)] as [ServiceNode, ServiceNode];
    switch (chance.pick(["join", "join", "join", "approve", "promote", "remove", "kill", "restart"])) {
      case "join": {
        const requiresApproval = chance.chance(0.3);
        const { token } = await node.service.invite({ requiresApproval });
        const { isWaiting } = await other.service.join(token);
        if (!isWaiting) return undefined;
        await node.service.approve(other.origin);
        return other.service.join(token);
      }
      case "approve":
        return Promise.all(node.service.waiting.map((name) => node.service.approve(name)));
      case "promote":
        return node.service.promote(other.origin);
      case "remove":
        return node.service.remove(other.origin);
      case "kill":
        this.network.nodes.delete(node.origin);
        node.start();
        await this.network.delay();
        return this.network.nodes.set(node.origin, node);
      default:
        return node.start().exchange();
    }
  }

  async meet(): Promise<void> {
    for (let round = 0; round < 3; round += 1) for (const node of this.nodes) await node.service.exchange();
  }

  /** Applies the fix that `status` suggests for a cluster without an administrator. */
  async recover(): Promise<void> {
    const without = this.nodes.find(({ service }) => service.succession !== undefined);
    expect(without, "a node that says that there is no administrator").toBeDefined();
    await without?.service.recover();
    for (const { service } of this.nodes) for (const name of service.recoveries) await service.approve(name);
  }

  /** Joins a node, following the advice in any error. */
  async join(node: ServiceNode, inviter: ServiceNode): Promise<void> {
    const outcome = await codeOf(node.service.join((await inviter.service.invite()).token));
    if (outcome.startsWith("already_member")) {
      await node.service.remove(node.origin);
      return this.join(node, inviter);
    }
    expect(outcome, `${node.origin} joins by ${inviter.origin}`).toBe("done");
  }
}

it.each(Array.from({ length: ROUNDS }, (_, index) => FIRST_SEED + index))(
  "six nodes that randomly create clusters, join, leave and crash can all join one cluster afterwards (seed %i)",
  async (seed) => {
    const operators = new Operators(seed);
    const { network, nodes } = operators;
    const acts: Promise<unknown>[] = [];
    for (let count = 0; count < ACTS; count += 1) {
      acts.push(operators.act().catch(() => undefined));
      for (let turns = network.chance.below(6); turns > 0; turns -= 1) await network.delay();
    }
    await Promise.all(acts);
    await operators.meet();
    if (!nodes.some(isAdministrator)) await operators.recover();
    const administrators = nodes.filter(isAdministrator);
    const inviter = administrators.reduce((one, other) => (other.origins.length > one.origins.length ? other : one));
    const newcomer = network.node("new");
    await operators.join(newcomer, inviter);
    const isApart = (node: ServiceNode): boolean =>
      !node.service.isMember || !inviter.origins.includes(node.origin) || !node.origins.includes(inviter.origin);
    for (const node of nodes.filter(isApart)) await operators.join(node, inviter);
    await operators.meet();
    expectEachOther([...nodes, newcomer]);
  },
);
