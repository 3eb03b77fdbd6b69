import { expect } from "vitest";
import { residentMiB } from "../../testing/resident-memory.js";
import type { Chain } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { listOpenFiles } from "./network.js";

const PERIODS = 5;
const SAMPLES_PER_PERIOD = 41;
/** The growth from the middle period to the last that still counts as level. Heaps and connection pools fluctuate. */
const MEMORY_GROWTH_MAX = 1.1;
const FURTHER_FILES_MAX = 5;

/** A node's median usage in each fifth of a run. */
export interface ResourceUsage {
  readonly name: string;
  readonly memoryMiB: readonly number[];
  readonly openFiles: readonly number[];
}

export const measureUsage = async (
  { timeline }: Chain,
  node: ChainNode,
  durationMs: number,
): Promise<ResourceUsage> => {
  const memoryMiB: number[] = [];
  const openFiles: number[] = [];
  for (let sample = 0; sample < PERIODS * SAMPLES_PER_PERIOD; sample += 1) {
    await timeline.pass(durationMs / PERIODS / SAMPLES_PER_PERIOD);
    memoryMiB.push(Math.round(residentMiB({ process: node })));
    openFiles.push(listOpenFiles(node.pid).length);
  }
  return { name: node.name, memoryMiB: findMedians(memoryMiB), openFiles: findMedians(openFiles) };
};

export const expectLevelUsage = ({ memoryMiB, name, openFiles }: ResourceUsage): void => {
  expect(memoryMiB.at(-1), `the memory of ${name}`).toBeLessThanOrEqual(middle(memoryMiB) * MEMORY_GROWTH_MAX);
  expect(openFiles.at(-1), `the open files of ${name}`).toBeLessThanOrEqual(middle(openFiles) + FURTHER_FILES_MAX);
};

const findMedians = (samples: readonly number[]): number[] =>
  Array.from({ length: PERIODS }, (_, period) =>
    middle(samples.slice(period * SAMPLES_PER_PERIOD, (period + 1) * SAMPLES_PER_PERIOD).sort((a, b) => a - b)),
  );

const middle = (values: readonly number[]): number => values[Math.floor(values.length / 2)] as number;
