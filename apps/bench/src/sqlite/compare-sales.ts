import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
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

/**
 * Compares the CPU time of the same sale at each layer with SQLite. The layers take turns, so that background load
 * affects them all. Returns a Markdown table.
 */
export const compareSales = async (): Promise<string> => {
  const layers = [...LABELS].map(([name, label]) => ({
    name,
    label,
    subject: startSubject("sales"),
    rounds: [] as number[],
  }));
  try {
    for (const { name, subject } of layers) await subject.open(name);
    for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1) {
      process.stderr.write(`Round ${round + 1} of ${WARM_UP_ROUNDS + ROUNDS}.\n`);
      for (const { rounds, subject } of layers)
        rounds.push(await subject.measure(round * SALES_PER_ROUND, SALES_PER_ROUND));
    }
  } finally {
    await endSubjects();
  }
  const warmMsOf = (rounds: readonly number[] = []): number => median(rounds.slice(WARM_UP_ROUNDS));
  return markdownTable(
    ["One sale", "Cold", "Ratio when cold", "Warm", "Ratio when warm"],
    layers.map(({ label, rounds }) => [
      label,
      `${rounds[0]?.toFixed(2)} ms`,
      `${(Number(rounds[0]) / Number(layers[0]?.rounds[0])).toFixed(1)} ×`,
      `${warmMsOf(rounds).toFixed(2)} ms`,
      `${(warmMsOf(rounds) / warmMsOf(layers[0]?.rounds)).toFixed(1)} ×`,
    ]),
  );
};
