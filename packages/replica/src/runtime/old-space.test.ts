import { expect, it } from "vitest";
import { type HeapFacts, oldSpaceBytes } from "./old-space.js";

const MIB = 2 ** 20;

const NODE_24 = { options: [], memoryBytes: 8_192 * MIB, workerYoungMib: undefined, v8Major: 13 };

it.for<[string, number, Partial<HeapFacts>, number]>([
  ["the last option", 448, { options: ["--max-old-space-size=128 --trace-gc", "--max_old_space_size=256"] }, 256],
  ["a percentage", 448, { options: ["--max-old-space-size-percentage=3.125", "--max-old-space-size=300"] }, 256],
  ["a percentage as a separate argument", 448, { options: ["--max-old-space-size-percentage", "3.125"] }, 256],
  ["a worker's resource limits", 448, { workerYoungMib: 192 }, 256],
  [
    "an option that overrides a worker's limits",
    492,
    { workerYoungMib: 192, options: ["--max-old-space-size=300"] },
    300,
  ],
  ["the size of a semi-space", 640, { options: ["--max-semi-space-size=100"] }, 256],
  ["a container with 512 MiB", 259, {}, 256],
  ["a container with 1 GiB", 560, {}, 512],
  ["a container with 1 GiB on Node.js 20", 524, { v8Major: 11 }, 512],
  ["a container with 2 GiB", 1_120, {}, 1_024],
  ["a large machine", 4_288, {}, 4_096],
  ["the default, although NODE_OPTIONS has changed since", 4_288, { options: ["--max-old-space-size=256"] }, 4_096],
])("finds the size of the old generation from %s", ([, reportedMib, facts, expectedMib]) => {
  expect(oldSpaceBytes({ ...NODE_24, reportedBytes: reportedMib * MIB, ...facts })).toBe(expectedMib * MIB);
});
