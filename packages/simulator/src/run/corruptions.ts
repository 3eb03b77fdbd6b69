import type { Value } from "@concordat/crdt";
import { type Entry, mergeKindOf, type Schema } from "@concordat/replica";
import { valueName } from "../model/value-name.js";
import { finalContentProblem } from "./content-problems.js";
import { conflictsOf, entriesOf, members, replicaOf } from "./members.js";
import type { World } from "./world.js";

/** For each type of corruption, how often it was tried, and how often the checker accepted the wrong result. */
export type CorruptionCounts = Record<string, { tried: number; missed: number }>;

/** A type of corruption, and the corrupted entry. The entry is `undefined` if it was dropped. */
type Corruption = readonly [type: string, entry: Entry | undefined];

/**
 * Corrupts each value that one converged node returns, one value at a time, and repeats the content check. The node is
 * not compared with other nodes, because a bug in the merge would affect all nodes equally.
 */
export const measureCorruptions = async (world: World): Promise<CorruptionCounts> => {
  const counts: CorruptionCounts = {};
  const replica = replicaOf(members(world)[0] ?? world.node(0));
  const entries = await world.until(entriesOf(replica), "reading the entries to corrupt");
  const conflicts = await world.until(conflictsOf(replica), "reading the conflicts");
  for (const [index, entry] of entries.entries()) {
    for (const [type, corrupted] of corruptionsOf(world, entry, replica.schema)) {
      const content = {
        entries: corrupted ? entries.with(index, corrupted) : entries.toSpliced(index, 1),
        conflicts,
        ruv: replica.ruv(),
      };
      const problem = world.history.exemptions.uncounted(() => finalContentProblem(world, content));
      counts[type] ??= { tried: 0, missed: 0 };
      counts[type].tried += 1;
      if (problem === undefined) counts[type].missed += 1;
    }
  }
  return counts;
};

function* corruptionsOf({ history }: World, entry: Entry, schema: Schema): Generator<Corruption> {
  yield ["entry-dropped", undefined];
  for (const [name, value] of Object.entries(entry.attributes)) {
    const { [name]: _, ...others } = entry.attributes;
    const withValue = (wrong: Value): Entry => ({ ...entry, attributes: { ...others, [name]: wrong } });
    yield ["value-dropped", { ...entry, attributes: others }];
    yield ["value-changed", withValue(changed(value))];
    if (typeof value === "number" && mergeKindOf(schema, name) === "counter")
      for (const error of [1, -1]) yield ["counter-off-by-one", withValue(value + error)];
    const stale = history
      .creationsOf(entry.uuid)
      .flatMap(({ attributes }) => attributes.get(name) ?? [])
      .map(({ effect }) => (effect.kind === "register" ? effect.value : undefined))
      .findLast((other) => other !== undefined && valueName(other) !== valueName(value));
    if (stale !== undefined) yield ["value-stale", withValue(stale)];
  }
}

const changed = (value: Value): Value => {
  if (typeof value === "number") return value + 1;
  if (Array.isArray(value)) return [...value, "corrupted"];
  if (typeof value !== "object" || value instanceof Uint8Array) return `corrupted ${value}`;
  return { ...value, [Object.keys(value)[0] ?? "key"]: "corrupted" };
};
