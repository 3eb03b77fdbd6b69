import { assertCount } from "../report/assert-count.js";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import type { LayerName } from "./sale-layers.js";

/** The first layer is the baseline. */
const LABELS = new Map<LayerName, string>([
  ["sqlite", "SQLite"],
  ["transact", "`transact`"],
  ["batch", "`transact`, 25 sales in one transaction"],
  ["route", "The sync route, one sale per request"],
  ["backlog", "The sync route, a backlog of 100 sales per request"],
  ["pull", "One pull of 200 sales, on both nodes together"],
]);

const SALES_PER_ROUND = 200;
const WARM_UP_ROUNDS = 3;
const ROUNDS = 3;

/** The milliseconds of CPU time per sale, in the first round and after the warm-up. */
type Times = Readonly<Record<"cold" | "warm", number>>;

/**
 * Compares the CPU time of the same sale at each layer with SQLite. Returns a Markdown table with the range of the
 * runs. Each ratio is first calculated within its run.
 */
export const compareSales = async (runCount: number): Promise<string> => {
  assertCount("--runs", runCount);
  const runs: Times[][] = [];
  for (let run = 1; run <= runCount; run += 1) {
    process.stderr.write(`Run ${run} of ${runCount}.\n`);
    runs.push(await measureLayers().finally(endSubjects));
  }
  const cellsOf = (layer: number, state: keyof Times): string[] => {
    const times = runs.map((run) => Number(run[layer]?.[state]));
    const ratios = runs.map((run) => Number(run[layer]?.[state]) / Number(run[0]?.[state]));
    return [`${formatRange(times, 2)} ms`, `${formatRange(ratios, 1)} ×`];
  };
  return markdownTable(
    ["One sale", "Cold", "Ratio when cold", "Warm", "Ratio when warm"],
    [...LABELS.values()].map((label, layer) => [label, ...cellsOf(layer, "cold"), ...cellsOf(layer, "warm")]),
  );
};

const formatRange = (values: readonly number[], digits: number): string =>
  [...new Set([Math.min(...values), Math.max(...values)].map((value) => value.toFixed(digits)))].join(" to ");

/** Measures all layers in new processes. The layers take turns, so that background load affects them all. */
const measureLayers = async (): Promise<Times[]> => {
  const layers = [...LABELS.keys()].map((name) => ({ name, directory: temporaryDirectory("sale") }));
  // Another process fills the databases, so that the measured processes start cold.
  const filler = startSubject("sales");
  for (const { name, directory } of layers) await filler.fill(name, directory);
  await endSubjects();
  const measured = layers.map((layer) => ({ ...layer, subject: startSubject("sales"), rounds: [] as number[] }));
  for (const { name, directory, subject } of measured) await subject.open(name, directory);
  for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1)
    for (const { rounds, subject } of measured)
      rounds.push(await subject.measure(round * SALES_PER_ROUND, SALES_PER_ROUND));
  return measured.map(({ rounds }) => ({ cold: Number(rounds[0]), warm: median(rounds.slice(WARM_UP_ROUNDS)) }));
};
