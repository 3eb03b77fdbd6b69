import type { Conflict, Entry, Replica } from "@concordat/replica";
import { isProduct } from "../model/product-ledger.js";
import type { SimulatedNode } from "../node/simulated-node.js";
import { Violation } from "../violation.js";
import type { World } from "./world.js";

/** Returns all nodes whose content must converge. */
export const members = (world: World): readonly SimulatedNode[] =>
  world.nodes.filter(({ index }) => index !== world.plan.supplyOnly && !world.isSite(index));

export const replicaOf = ({ replica, index }: SimulatedNode): Replica => {
  if (replica === undefined) throw new Violation("crash-recovery", `node ${index} is not running at the end`);
  return replica;
};

export const entriesOf = async (replica: Replica): Promise<Entry[]> => {
  const entries: Entry[] = [];
  for await (const entry of replica.entries()) entries.push(entry);
  return entries;
};

export const conflictsOf = async (replica: Replica): Promise<Conflict[]> => {
  const all: Conflict[] = [];
  let after: string | undefined;
  do {
    const page = await replica.conflicts(after === undefined ? { limit: 1_000 } : { limit: 1_000, after });
    all.push(...page.conflicts);
    after = page.next;
  } while (after !== undefined);
  return all;
};

/** Returns the entries that the workload and the simulated operators may write: all entries except the products. */
export const workloadEntriesOf = async (replica: Replica): Promise<Entry[]> =>
  (await entriesOf(replica)).filter(({ uuid }) => !isProduct(uuid));

/** Returns the UUID under which an entry was created. */
export const rootUuid = ({ uuid, conflictOf }: Entry): string => conflictOf ?? uuid;

/** Returns the entries that are visible on any member. Returns an empty set unless some changes have new IDs. */
export const heldByAnybody = async (world: World): Promise<ReadonlySet<string>> => {
  const held = new Set<string>();
  if (!world.history.hasNewIds) return held;
  for (const node of members(world)) {
    const entries = await world.until(entriesOf(replicaOf(node)), `reading the entries of node ${node.index}`);
    for (const entry of entries) held.add(rootUuid(entry));
  }
  return held;
};
