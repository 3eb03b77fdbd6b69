import type { ChangeId, Uuid } from "@concordat/crdt";
import type { Entry } from "@concordat/replica";
import { areaOfSite } from "../../model/site-rights.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import { replicaOf } from "../members.js";
import type { World } from "../world.js";

const TILLS_PER_AREA = 3;

/** An entry in which the honest nodes count their sales. */
export interface Till {
  readonly uuid: Uuid;
  readonly createdAt: ChangeId;
  /** The honest site whose area contains the till, or `undefined` if sites can only read the till. */
  readonly site: SimulatedNode | undefined;
  /** The number of acknowledged sales. */
  sales: number;
}

/** Creates tills in every area on node 0. */
export const createTills = async (world: World): Promise<Till[]> => {
  const replica = replicaOf(world.node(0));
  const sites = [undefined, ...world.nodes.filter(({ index }) => world.isSite(index))];
  const create = async (site: SimulatedNode | undefined): Promise<Till> => {
    const uuid = await replica.create({ kind: "item", area: site ? areaOfSite(site.index) : "all", note: 0, hits: 0 });
    return { uuid, createdAt: ((await replica.get(uuid)) as Entry).createdAt, site, sales: 0 };
  };
  const creating = sites.flatMap((site) => Array.from({ length: TILLS_PER_AREA }, () => create(site)));
  return world.until(Promise.all(creating), "creating the tills");
};

export const readTill = (world: World, node: SimulatedNode, { uuid }: Till): Promise<Entry | undefined> =>
  world.until(replicaOf(node).get(uuid), `reading a till on node ${node.index}`);

/** Records a sale on `node`, and returns its change ID. Returns `undefined` if the node is down or lacks the till. */
export const sell = async (world: World, node: SimulatedNode, till: Till): Promise<ChangeId | undefined> => {
  if (node.replica === undefined || (await readTill(world, node, till)) === undefined) return undefined;
  const changes = { hits: { increment: 1 }, note: till.sales + 1 };
  const selling = node.replica.transact((transaction) => transaction.modify(till.uuid, changes));
  const { changeId } = await world.until(selling, `a sale on node ${node.index}`);
  till.sales += 1;
  return changeId;
};

/** Describes how a till on `node` differs from the honest writes. Honest notes are numbers. */
export const tillProblem = async (world: World, node: SimulatedNode, till: Till): Promise<string | undefined> => {
  const { attributes } = (await readTill(world, node, till)) ?? {};
  if (attributes?.hits === till.sales && typeof attributes.note === "number") return undefined;
  return `After ${till.sales} sales, node ${node.index} returns ${JSON.stringify(attributes)} for ${till.uuid}.`;
};
