import { ReplicaError } from "@concordat/replica";
import { isForRoom } from "../../disk/disk-faults.js";
import { storedStates } from "../../disk/stored-states.js";
import { writeThroughKinds } from "../../kinds-workload.js";
import { recordingWriter } from "../../model/recording-replica.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { SeededRandom } from "../../seeded-random.js";
import { isNothingToDo, NEXT_SCHEMA } from "../../workload.js";
import { recordedContentProblem } from "../content-problems.js";
import { restartAfterDiskError } from "../disk-failures.js";
import { expectStates } from "../expect-states.js";
import { conflictsOf, entriesOf } from "../members.js";
import { refreshNode } from "../replace-content.js";
import type { World } from "../world.js";

export const write = (world: World, original: SimulatedNode, { seed, throughKinds }: ActionOf<"write">): boolean => {
  // While a clone of a site is running, the clone receives half of that site's writes.
  const node = (seed % 2 === 1 && world.siteCopies.get(original)) || original;
  const { replica, index, process } = node;
  if (replica === undefined || process === undefined || index === world.plan.pullOnly) return false;
  world.turns += 1;
  const writer = recordingWriter(replica, node, world.history);
  const { kinds } = node;
  const context = { writer, replica, kinds, random: SeededRandom.of(seed), node: index, turn: world.turns };
  process.writes += 1;
  const writing = (throughKinds ? writeThroughKinds : world.workload)(context).finally(() => {
    process.writes -= 1;
    // The history does not record the writes of a run with sites.
    if (world.plan.sites) world.counters.note(storedStates(original.disk));
  });
  world.watch(`a write at node ${index}`, writing, isNothingToDo);
  return true;
};

export const crash = (world: World, node: SimulatedNode, action: ActionOf<"crash">): boolean => {
  const { process } = node;
  if (!process?.power.isOn) return false;
  process.power.cutAfter(action.afterEffects, action.inThe, () => {
    const batches = process.storage.unsynced;
    world.count("crash");
    if (batches > 0) world.count(action.unsynced === "torn" ? "crash-torn-batch" : `crash-unsynced-${action.unsynced}`);
    world.say(`node ${node.index} crashes with ${batches} unsynced batches (${action.unsynced})`);
    node.end(action);
  });
  return true;
};

export const restart = (world: World, node: SimulatedNode, { downMs }: ActionOf<"restart">): boolean => {
  if (node.replica === undefined) return false;
  world.count("restart");
  world.watch(`stopping node ${node.index}`, node.stop());
  world.time.after(downMs, () => node.start());
  return true;
};

export const outage = (world: World, node: SimulatedNode, { downMs }: ActionOf<"outage">): boolean => {
  if (node.process === undefined) return false;
  world.count("long-outage");
  node.end({ unsynced: "lost", isSilent: true, downMs });
  return true;
};

export const refresh = (
  world: World,
  node: SimulatedNode,
  { kind, from: index }: ActionOf<"refresh" | "refresh-asking">,
): boolean => {
  const [from, isAsking] = [world.node(index), kind === "refresh-asking"];
  const partner = node.partners.get(from.index);
  if (node.replica === undefined || partner === undefined || partner.type === "allow-pull" || partner.site)
    return false;
  if (world.isInDomain(node) && !world.isInDomain(from)) return false;
  const refreshing = refreshNode(world, node, from.origin, !isAsking).then((isDone) => {
    if (isAsking || isDone) world.count(isAsking ? "refresh-asking" : "refresh-discarding");
  });
  world.watch(`the refresh of node ${node.index}`, refreshing);
  return true;
};

export const changeSchema = (world: World, node: SimulatedNode, { isNext }: ActionOf<"schema">): boolean => {
  world.count("schema-change");
  node.schema = isNext ? NEXT_SCHEMA : world.schema;
  return watched(world, node, "setSchema", ({ replica, schema }) =>
    replica?.setSchema(schema).catch((error: unknown) => restartAfterDiskError(world, node, error)),
  );
};

export const verify = (world: World, node: SimulatedNode): boolean =>
  watched(world, node, "verify", async ({ replica, process }) => {
    const report = await replica?.verify();
    // While the disk is full, some rows are missing, and `verify` reports them as problems. The final checks require
    // all rows to be present.
    if (report === undefined) return;
    if ((process?.isGivenUp || report.problems.some(isForRoom)) && world.exempt("verify-interrupted", node.origin))
      return;
    if (report.problems.length > 0) world.violate("verify", `node ${node.index}: ${report.problems[0]}`);
  });

/** Checks the visible content of a running node against the history. */
export const compare = (world: World, node: SimulatedNode): boolean =>
  watched(world, node, "compare", async ({ replica }) => {
    if (replica === undefined) return;
    const ruv = replica.ruv();
    // A conflict can begin or end while the entries are read.
    const [earlier, entries, later] = [
      await conflictsOf(replica),
      await entriesOf(replica),
      await conflictsOf(replica),
    ];
    const problem = recordedContentProblem(world, { entries, conflicts: [...earlier, ...later], ruv });
    if (problem) world.violate("content", `node ${node.index}: ${problem}`);
    expectStates(world, node);
  });

export const watched = (
  world: World,
  node: SimulatedNode,
  what: string,
  work: (node: SimulatedNode) => Promise<unknown> | undefined,
): boolean => {
  if (node.replica === undefined) return false;
  const mayReject = (error: unknown): boolean => error instanceof ReplicaError && error.code === "closed";
  world.watch(`${what} of node ${node.index}`, work(node) ?? Promise.resolve(), mayReject);
  return true;
};
