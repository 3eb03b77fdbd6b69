import type { Attributes, Entry, Replica } from "@concordat/replica";
import { withHiddenValues } from "../model/hidden-values.js";
import { effectiveOperations, nameOfChange } from "../model/history.js";
import { isProduct } from "../model/product-ledger.js";
import type { RecordedWriter } from "../model/recording-replica.js";
import { valueName } from "../model/value-name.js";
import { SeededRandom } from "../seeded-random.js";
import { defaultWorkload, isNothingToDo } from "../workload.js";
import { JOB } from "./actions/reverts.js";
import { entriesOf, members, replicaOf } from "./members.js";
import type { World } from "./world.js";

/**
 * Checks the history and reverts on one full node. This function writes to the node, so call it after all other checks.
 */
export const checkHistory = async (world: World): Promise<void> => {
  const node = members(world).find(({ index }) => index !== world.plan.pullOnly);
  if (node === undefined) return;
  for (const check of [missingRecord, wrongProduct, wrongRoundTrip]) {
    const problem = await world.until(check(world, replicaOf(node)), `checking the history of node ${node.index}`);
    if (problem) world.fail("history", `node ${node.index}: ${problem}`);
  }
};

type Check = (world: World, replica: Replica) => Promise<string | undefined>;

/** Every acknowledged change has a history record, unless the record has expired or belonged to another domain. */
const missingRecord: Check = async (world, replica) => {
  const { history } = world;
  const recorded = new Set<string>();
  let after: string | undefined;
  do {
    const page = await replica.history({ entriesMax: 0, after });
    for (const { changeId } of page.transactions) recorded.add(nameOfChange(changeId));
    after = page.next;
  } while (after !== undefined);
  for (const change of history.changes) {
    const name = nameOfChange(change);
    if (change.mayBeMissing || recorded.has(name) || effectiveOperations(change).length === 0) continue;
    if (change.ts > expiredMicrosOf(world) && !history.joinedServers.has(change.server))
      return `The change ${name} has no record.`;
    world.exempt("record-expired", name);
  }
  return undefined;
};

/**
 * Returns the time up to which some node may have purged history records, in microseconds. A node removes all records
 * up to its newest purge horizon, which a rejoin can advance ahead of time.
 */
const expiredMicrosOf = ({ latestClockMicros, nodes, plan }: World): number => {
  const horizons = nodes.flatMap(({ ruv }) => [...ruv.values()].map(({ purged }) => purged));
  return Math.max(latestClockMicros - plan.changelogMaxAgeMs * 1_000, ...horizons);
};

/**
 * Checks that reverting the faulty job once more repairs every product, regardless of which reverts ran earlier and on
 * which nodes.
 */
const wrongProduct: Check = async (world, replica) => {
  const { products } = world;
  const { transactions } = await replica.revert({ by: JOB }, { by: "repair" });
  const revert = { reverted: new Set(transactions.map(({ id }) => id)), expiredMicros: expiredMicrosOf(world) };
  for (const product of products.all) {
    const problem = products.problemOf(product, await replica.get(product.uuid), revert);
    if (problem) return `The faulty job was reverted. ${problem}`;
  }
  return undefined;
};

const ROUND_TRIP_WRITES = 6;

/**
 * Writes to the entries that exist at the end of the run, including those with conflicts and hidden values. A
 * point-in-time read from before these writes must return the earlier values. A normal read must return them too once
 * the writes are reverted.
 */
const wrongRoundTrip: Check = async (world, replica) => {
  if (world.workload !== defaultWorkload) return undefined;
  const before = await valuesByUuid(replica);
  const at = await replica.announce();
  const writer: RecordedWriter = { transact: (work) => replica.transact(work, { by: "round-trip" }) };
  const random = SeededRandom.of(world.plan.seed, 23);
  for (let turn = world.turns + 1; turn <= world.turns + ROUND_TRIP_WRITES; turn += 1)
    await defaultWorkload({ writer, replica, random, node: 0, turn }).catch((error: unknown) => {
      if (!isNothingToDo(error)) throw error;
    });
  const all = new Set([...before.keys(), ...(await valuesByUuid(replica)).keys()].filter((uuid) => !isProduct(uuid)));
  // An earlier revert may have overridden a concurrent write. The next revert makes that write visible.
  const uuids = [...all].filter(
    (uuid) => !(world.history.rewrites.affects(uuid) && world.exempt("rewritten-entry", uuid)),
  );
  for (const uuid of uuids) {
    const past = await replica.get(uuid, { at });
    const values = past && valuesText(past.attributes);
    if (values !== before.get(uuid) && !(past?.isComplete === false && world.exempt("revert-incomplete", uuid)))
      return `Entry ${uuid} was ${before.get(uuid)}, but a read as of that time returns ${values}.`;
  }
  const { skippedEntries } = await replica.revert({ by: "app round-trip" });
  const after = await valuesByUuid(replica);
  // Nobody else has written since, so only the schema can prevent the revert from restoring a value.
  const excused = skippedEntries.filter(({ reason }) => reason === "rejected" || reason === "referenced");
  for (const { uuid } of excused) world.exempt("revert-incomplete", uuid);
  const wrong = uuids.find((uuid) => before.get(uuid) !== after.get(uuid) && !excused.some((one) => one.uuid === uuid));
  if (wrong === undefined) return undefined;
  const reason = skippedEntries.find(({ uuid }) => uuid === wrong)?.reason;
  const skipped = reason ? ` The revert skipped it as ${reason}.` : "";
  return `Entry ${wrong} was ${before.get(wrong)}, but is ${after.get(wrong)} after a write and its revert.${skipped}`;
};

const valuesByUuid = async (replica: Replica): Promise<ReadonlyMap<Entry["uuid"], string>> =>
  new Map((await entriesOf(replica)).map((entry) => [entry.uuid, valuesText(withHiddenValues(entry))]));

/**
 * Serializes values. A zero counter and an empty set or map are treated as absent, and the order of set elements is
 * ignored.
 */
const valuesText = (attributes: Attributes): string =>
  Object.entries(attributes)
    .map(
      ([name, value]) => `${name}=${Array.isArray(value) ? `[${value.map(valueName).sort()}]` : JSON.stringify(value)}`,
    )
    .filter((text) => !/=(0|\[\]|\{\})$/.test(text))
    .sort()
    .join(" ");
