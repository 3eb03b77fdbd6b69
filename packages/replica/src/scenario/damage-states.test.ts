// Puts a replica into each state, and tries a real operation of every class. The expectations repeat the table on purpose.
import type { Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import {
  allows,
  type DamageFacts,
  type DamageState,
  damageStateOf,
  type OperationClass,
} from "../database/damage-state.js";
import type { Holes } from "../database/holes.js";
import { internalsOf } from "../internals/internals-of.js";
import { backupOf } from "../testing/backups.js";
import { pullOnce, refreshFrom, type TestNode, topology } from "../testing/test-topology.js";

const LOST = "66666666-6666-4666-8666-666666666666" as Uuid;

const RECORD = "ffffffff-0001-8000-8000-000000000001" as Uuid;

const HOLES: Holes = {
  id: "0123abcd",
  ranges: [{ first: LOST, last: LOST }],
  need: {},
  sinceMicros: 0,
  named: [{ uuid: LOST }],
  isRepeated: false,
};

const SALVAGE = { hasAllEntries: false, hasVector: true, feedIntactAfter: 0, hasIdentity: true, isRepeated: false };

const FACTS: Record<DamageState, DamageFacts> = {
  whole: {},
  "history-holes": { holes: { ...HOLES, ranges: [{ first: RECORD, last: RECORD }], named: [] } },
  holes: { holes: HOLES },
  "acknowledged-holes": { holes: { ...HOLES, isAcknowledged: true } },
  salvaged: { damage: { reason: "A page is damaged.", salvage: SALVAGE } },
  damaged: { damage: { reason: "A page is damaged." }, holes: HOLES },
};

interface Cluster {
  readonly node: TestNode;
  readonly partner: TestNode;
  readonly uuid: Uuid;
}

/** An operation of each class. It was rejected if it throws `database_corrupt` or returns false. */
const OPERATIONS: Record<OperationClass, (cluster: Cluster) => Promise<unknown>> = {
  status: async ({ node }) => node.replica.status(),
  metadata: async ({ node, partner }) => {
    await partner.replica.setHistory({ bytesMax: 12_345 });
    await pullOnce(node, partner);
    return node.replica.status().history?.bytesMax === 12_345;
  },
  refresh: async ({ node, partner }) => (await refreshFrom(node, partner)).kind === "refreshed",
  get: ({ node, uuid }) => node.replica.get(uuid),
  write: ({ node, uuid }) => node.replica.modify(uuid, { name: "Coffee" }),
  pull: async ({ node, partner }) => {
    await partner.replica.create({ name: "Cocoa" });
    return ((await pullOnce(node, partner)) as { kind: string }).kind === "applied";
  },
  supply: async ({ node, partner }) => ((await pullOnce(partner, node)) as { kind: string }).kind !== "unwilling",
  list: ({ node }) => node.replica.list(),
  history: ({ node }) => node.replica.history(),
  backup: ({ node }) => backupOf(node),
  copy: async ({ node, partner }) => (await refreshFrom(partner, node)).kind === "refreshed",
  purge: ({ node }) => node.replica.purge(),
  reconcile: ({ node }) => node.replica.renewServerUuid(),
};

const READABLE = ["status", "metadata", "refresh"];
const IN_SERVICE = [...READABLE, "get", "write", "pull", "supply"];

const EXPECTED: Record<DamageState, readonly string[]> = {
  whole: Object.keys(OPERATIONS),
  "history-holes": [...IN_SERVICE, "list"],
  holes: IN_SERVICE,
  "acknowledged-holes": [...IN_SERVICE, "backup"],
  salvaged: READABLE,
  damaged: ["status"],
};

const succeeds = async (state: DamageState, operation: OperationClass): Promise<boolean> => {
  const [partner, node] = (await topology(["partner", "node"], { history: true })) as [TestNode, TestNode];
  const uuid = await partner.replica.create({ name: "Tea" });
  await pullOnce(node, partner);
  const database = Object.assign(internalsOf(node.replica).queries.database, FACTS[state]);
  expect(damageStateOf(database)).toBe(state);
  const result = await OPERATIONS[operation]({ node, partner, uuid }).catch((error: unknown) => {
    expect(error).toMatchObject({ code: "database_corrupt" });
    return false;
  });
  await Promise.all([node.replica.close(), partner.replica.close()]);
  return result !== false;
};

test.each(Object.keys(FACTS) as DamageState[])(
  "the state %s allows exactly the operations in the table",
  async (state) => {
    const operations = Object.keys(OPERATIONS) as OperationClass[];
    const succeeded: OperationClass[] = [];
    for (const operation of operations) if (await succeeds(state, operation)) succeeded.push(operation);
    expect(succeeded).toEqual(EXPECTED[state]);
    expect(operations.filter((operation) => allows(FACTS[state], operation))).toEqual(EXPECTED[state]);
  },
);
