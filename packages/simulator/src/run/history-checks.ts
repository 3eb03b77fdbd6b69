import type { Value } from "@concordat/crdt";
import type { Attributes, Entry, Replica } from "@concordat/replica";
import { changesAnything, nameOfChange, type RecordedChange } from "../model/history.js";
import type { RecordedWriter } from "../model/recording-replica.js";
import { valueName } from "../model/value-name.js";
import { isPurging } from "../schedule/plan.js";
import { SeededRandom } from "../seeded-random.js";
import { defaultWorkload, isNothingToDo } from "../workload.js";
import { JOB } from "./actions/reverts.js";
import { entriesOf, members, replicaOf } from "./members.js";
import { SETTINGS } from "./settings.js";
import type { World } from "./world.js";

/**
 * Checks the history and reverts on one full node. This function writes to the node, so call it after all other checks.
 */
export const checkHistory = async (world: World): Promise<void> => {
  const node = members(world).find(({ index }) => index !== world.plan.pullOnly);
  if (node === undefined) return;
  await expectAtRest(world);
  for (const check of [missingRecord, wrongProduct, wrongRoundTrip]) {
    const problem = await world.until(check(world, replicaOf(node)), `checking the history of node ${node.index}`);
    if (problem) world.fail("history", `node ${node.index}: ${problem}`);
  }
};

/**
 * Checks that no node writes again after the nodes have converged. Such writes would be possible, because full nodes
 * copy restored entries automatically.
 */
const expectAtRest = async (world: World): Promise<void> => {
  const newestChanges = (): number[] =>
    members(world).map((node) => Math.max(0, ...[...replicaOf(node).ruv().values()].map(({ seen }) => seen)));
  const before = Math.max(...newestChanges());
  await world.pass(2 * SETTINGS.pollIntervalMs);
  const writer = newestChanges().findIndex((micros) => micros > before);
  if (writer >= 0)
    world.fail("history", `node ${members(world)[writer]?.index} has a new change after all writes stopped`);
};

type Check = (world: World, replica: Replica) => Promise<string | undefined>;

/** Every acknowledged change has a history record, unless the record has expired or belonged to another domain. */
const missingRecord: Check = async ({ plan, history, counts }, replica) => {
  if (isPurging(plan) || history.hasForks || counts.has("disk-emptied")) return undefined;
  const recorded = new Set<string>();
  let after: string | undefined;
  do {
    const page = await replica.history({ entriesMax: 0, after });
    for (const { changeId } of page.transactions) recorded.add(nameOfChange(changeId));
    after = page.next;
  } while (after !== undefined);
  const missing = history.changes.find(
    (change) => !change.mayBeMissing && !recorded.has(nameOfChange(change)) && surelyChanges(change),
  );
  return missing && `The change ${nameOfChange(missing)} has no record.`;
};

/** Returns whether a change has at least one effect that its other operations cannot have cancelled. */
const surelyChanges = ({ operations }: RecordedChange): boolean =>
  operations.some((one) => {
    const others = operations.filter((other) => other !== one && other.creation.uuid === one.creation.uuid);
    if (one.kind === "create") return others.every(({ kind }) => kind !== "delete");
    return others.length === 0 && (one.kind === "delete" || changesAnything(one.effect));
  });

/**
 * Checks that reverting the faulty job once more repairs every product, regardless of which reverts ran earlier and on
 * which nodes.
 */
const wrongProduct: Check = async (world, replica) => {
  const { plan, history, counts, products } = world;
  const { transactions } = await replica.revert({ by: JOB }, { by: "repair" });
  // After a fork, changes have new IDs, and may be counted twice.
  if (history.hasForks) return undefined;
  // An operator may have rejected a site's writes, or only the history records for those writes.
  products.hasLoss ||= counts.has("rights-changed") || counts.has("waiting-rejected");
  return products.problemIn(await entriesOf(replica), new Set(transactions.map(({ id }) => id)), isPurging(plan));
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
  const all = new Set([...before.keys(), ...(await valuesByUuid(replica)).keys()]);
  // An earlier revert may have overridden a concurrent write. The next revert makes that write visible.
  const uuids = [...all].filter((uuid) => !world.history.settled.has(uuid));
  for (const uuid of uuids) {
    const past = await replica.get(uuid, { at });
    const values = past && valuesText(past.attributes);
    if (values !== before.get(uuid) && past?.isComplete !== false)
      return `Entry ${uuid} was ${before.get(uuid)}, but a read as of that time returns ${values}.`;
  }
  const { skippedEntries } = await replica.revert({ by: "app round-trip" });
  const after = await valuesByUuid(replica);
  // Nobody else has written since, so only the schema can prevent the revert from restoring a value.
  const excused = skippedEntries.filter(({ reason }) => reason === "rejected" || reason === "referenced");
  const wrong = uuids.find((uuid) => before.get(uuid) !== after.get(uuid) && !excused.some((one) => one.uuid === uuid));
  if (wrong === undefined) return undefined;
  const reason = skippedEntries.find(({ uuid }) => uuid === wrong)?.reason;
  const skipped = reason ? ` The revert skipped it as ${reason}.` : "";
  return `Entry ${wrong} was ${before.get(wrong)}, but is ${after.get(wrong)} after a write and its revert.${skipped}`;
};

const valuesByUuid = async (replica: Replica): Promise<ReadonlyMap<Entry["uuid"], string>> =>
  new Map((await entriesOf(replica)).map((entry) => [entry.uuid, valuesText(withHiddenValues(entry))]));

/** Whether a value is hidden depends on other entries, and on when the values were written. */
const withHiddenValues = ({ attributes, hiddenValues = {} }: Entry): Attributes => {
  const all: Record<string, Value> = { ...attributes };
  for (const [name, hidden] of Object.entries(hiddenValues)) {
    const shown = all[name];
    all[name] = Array.isArray(shown) && Array.isArray(hidden) ? [...shown, ...hidden] : hidden;
  }
  return all;
};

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
