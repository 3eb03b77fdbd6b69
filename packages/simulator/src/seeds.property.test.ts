import type { Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { type Action, type SimulationOptions, simulate, type Workload } from "./index.js";
import { defaultWorkload } from "./workload.js";

/** `npm run mutants` runs more, with a mistake in the code. */
const { CONCORDAT_SIMULATION_SEEDS } = process.env;

/** Tests that every seed keeps all promises. @param options the options of one seed */
const holds = (promise: string, options: (seed: number) => Omit<SimulationOptions, "seed">, seeds = 4): void => {
  test(promise, async () => {
    for (let seed = 1; seed <= Number(CONCORDAT_SIMULATION_SEEDS ?? seeds); seed += 1) {
      const outcome = await simulate({ seed, ...options(seed) });
      const said = outcome.kind === "violation" ? `${outcome.checker} at seed ${seed}: ${outcome.message}` : "kept";
      expect(said).toBe("kept");
    }
  }, 600_000);
};

const threeToFive = (seed: number): number => 3 + (seed % 3);

/** Purges after half of all writes. */
const purging: Workload = async (context) => {
  await defaultWorkload(context);
  if (context.random.chance(0.5)) await context.replica.purge();
};

/** Node 0 writes, node 1 goes back in time while node 2 is cut off, and node 0 writes on. */
const relayGoesBack = (seed: number): Action[] => {
  const writes = (fromMs: number, count: number): Action[] =>
    Array.from({ length: count }, (_, index) => ({
      kind: "write",
      atMs: fromMs + 100 * index,
      node: 0,
      seed: seed * 1_000 + fromMs + index,
    }));
  return [
    ...writes(0, 12),
    { kind: "photograph", atMs: 3_000, node: 1 },
    ...writes(3_100, 8),
    { kind: "partition", atMs: 6_000, side: [2], ms: 6_000, way: "both" },
    { kind: "roll-back", atMs: 6_100, node: 1, age: 0, downMs: 100 },
    ...writes(6_500, 12),
  ];
};

/** Writes an attribute whose merge kind differs between two schemas. */
const ofTwoKinds: Workload = async ({ writer, random }) => {
  const uuid = `00000000-0000-4000-8000-00000000000${random.below(2)}` as Uuid;
  await writer.transact(async (transaction) => {
    await transaction.put(uuid, { mixed: [`m${random.below(3)}`] });
  });
};

// `npm test` also simulates the first 40 seeds with the same options.
holds("every promise holds in any topology, with any faults", () => ({}), 1);

// Each failed once. `npm run simulate -- --seed N` shows what happens in it.
test.each([
  478, 1_258, 1_396, 1_793, 2_771, 2_833, 3_343, 3_614, 3_619, 4_223, 4_352, 4_796, 6_128, 6_380, 6_657, 7_092, 7_743,
  7_761, 8_907, 9_879, 11_362, 11_740, 12_078, 13_859, 18_201,
])(
  "every promise holds at seed %i",
  async (seed) => {
    expect(await simulate({ seed, sites: false, memorySnapshots: true })).toMatchObject({ kind: "converged" });
  },
  60_000,
);

// A whole node or a site went back in time, and the two then showed different things, or lost a write.
test.each([979, 9_529, 11_369, 14_019])("sites keep every promise at seed %i", async (seed) => {
  expect(await simulate({ seed, memorySnapshots: true })).toMatchObject({
    kind: "converged",
    plan: { sites: expect.any(Array) },
  });
});

// These topologies have few kinds of faults, which repeat often. Few seeds of the test above reach such states.

holds("changes that a lost node had supplied in part reach every node without another write", (seed) => ({
  nodes: threeToFive(seed),
  steps: 60,
  faults: { "refresh-discarding": 0.02, restore: 0.02 },
}));

holds("no deleted entry returns, even if its deletion was purged while nodes were disconnected", (seed) => ({
  nodes: threeToFive(seed),
  steps: 300,
  workload: purging,
  faults: { partition: 0.05, "one-way-partition": 0.02, "long-outage": 0.02, "connection-cut": 0.05 },
}));

holds("nodes that were away for one to five times the age of deletions just pull, also several at once", (seed) => ({
  nodes: threeToFive(seed),
  steps: 300,
  workload: purging,
  faults: { "long-outage": 0.06, "crash-unsynced-lost": 0.02, "disk-full": 0.02, "connection-cut": 0.05 },
}));

holds(
  "a node whose disk went back in time unnoticed, and that writes on, loses no change that another has",
  (seed) => ({
    nodes: 2 + (seed % 2),
    steps: 300,
    faults: { "disk-rolled-back": 0.1, partition: 0.2 },
    memorySnapshots: true,
  }),
);

holds("disks that are rolled back and copied many times cause no fork and no wrong counter", (seed) => ({
  nodes: threeToFive(seed),
  faults: { "disk-rolled-back": 0.1, "disk-cloned": 0.02, partition: 0.2 },
  memorySnapshots: false,
}));

holds("sites and their full nodes keep every surviving increment through many rollbacks and copies", () => ({
  sites: true,
  alsoFaults: ["disk-rolled-back", "disk-cloned", "partition"],
  memorySnapshots: false,
}));

holds("a relay whose disk went back in time unnoticed supplies all changes again", (seed) => ({
  nodes: 3,
  faults: "none",
  actions: relayGoesBack(seed),
}));

holds("operators' actions lose no acknowledged change, and bring back no deleted one", (seed) => ({
  nodes: threeToFive(seed),
  steps: 300,
  faults: {
    "refresh-asking": 0.03,
    "backup-restored": 0.03,
    "disk-emptied": 0.02,
    "written-back": 0.05,
    "entry-outgrown": 0.03,
  },
}));

holds(
  "imports write what their files have changed, and taking them back leaves the values of others",
  (seed) => ({
    nodes: 2 + (seed % 2),
    steps: 300,
    faults: { imported: 0.3, partition: 0.03, "crash-unsynced-lost": 0.02 },
  }),
  2,
);

holds("values that were written under different merge kinds all remain", (seed) => ({
  nodes: threeToFive(seed),
  steps: 300,
  workload: ofTwoKinds,
  faults: { "schema-change": 0.1, partition: 0.03 },
}));
