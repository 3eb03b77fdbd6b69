import { readFile, rm } from "node:fs/promises";
import type { ChainNode } from "./chain-node.js";
import { listOpenFiles } from "./network.js";
import type { Timeline } from "./timeline.js";

/** How much each measure may grow during the last third of a soak run. */
const GROWTH_MAX = {
  "KiB of heap": 512,
  "KiB of external memory": 1_024,
  // Connection pools fluctuate, and a shop's connections move when it switches hubs.
  "open files": 5,
};

type Measure = keyof typeof GROWTH_MAX;

const MEASURES = Object.keys(GROWTH_MAX) as Measure[];

/**
 * The types of a heap snapshot's nodes that are not the program's data. V8 keeps compiling code and creating hidden
 * classes for thousands of transactions, and native nodes are external memory.
 */
const IGNORED_TYPES = ["code", "hidden", "object shape", "native", "synthetic"];
const GROWN_CLASSES_PRINTED = 5;

export interface Usage {
  readonly amounts: Readonly<Record<Measure, number>>;
  /** The bytes of heap for each constructor, or for each type of the values that have none. */
  readonly bytesByClass: ReadonlyMap<string, number>;
}

/** Measures a node after a garbage collection. The node must have been started with `memory-probe.cjs`. */
export const measureUsage = async (node: ChainNode, timeline: Timeline): Promise<Usage> => {
  const openFiles = listOpenFiles(node.pid).length;
  await rm(node.memoryFile, { force: true });
  node.signal("SIGUSR2");
  const report = await timeline.until(`${node.name} reports its memory`, () => readFile(node.memoryFile, "utf8"));
  const { externalBytes, snapshotFile } = JSON.parse(report);
  const bytesByClass = await readHeapSnapshot(snapshotFile);
  const heapBytes = [...bytesByClass.values()].reduce((sum, bytes) => sum + bytes, 0);
  return {
    amounts: {
      "KiB of heap": toKiB(heapBytes),
      "KiB of external memory": toKiB(externalBytes),
      "open files": openFiles,
    },
    bytesByClass,
  };
};

export const isLevel = (before: Usage, after: Usage): boolean =>
  MEASURES.every((measure) => after.amounts[measure] - before.amounts[measure] <= GROWTH_MAX[measure]);

export const describeGrowth = (before: Usage, after: Usage): string => {
  const amounts = MEASURES.map((measure) => `from ${before.amounts[measure]} to ${after.amounts[measure]} ${measure}`);
  const classes = [...after.bytesByClass]
    .map(([name, bytes]) => ({ name, grownKiB: toKiB(bytes - (before.bytesByClass.get(name) ?? 0)) }))
    .sort((left, right) => right.grownKiB - left.grownKiB)
    .slice(0, GROWN_CLASSES_PRINTED)
    .map(({ grownKiB, name }) => `${name} ${grownKiB} KiB`);
  return `${amounts.join(", ")}. The heap grew most in: ${classes.join(", ")}.`;
};

const readHeapSnapshot = async (file: string): Promise<Map<string, number>> => {
  const { nodes, snapshot, strings } = JSON.parse(await readFile(file, "utf8"));
  const fields: string[] = snapshot.meta.node_fields;
  const read = (start: number, field: string): number => nodes[start + fields.indexOf(field)];
  const bytesByClass = new Map<string, number>();
  for (let start = 0; start < nodes.length; start += fields.length) {
    const type: string = snapshot.meta.node_types[0][read(start, "type")];
    if (IGNORED_TYPES.includes(type)) continue;
    const name: string = type === "object" ? strings[read(start, "name")] : `(${type})`;
    bytesByClass.set(name, (bytesByClass.get(name) ?? 0) + read(start, "self_size"));
  }
  return bytesByClass;
};

const toKiB = (bytes: number): number => Math.round(bytes / 1_024);
