import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { installedCrSqlite, installedSqlite } from "./installed-packages.js";
import type { DatabaseName, OrderFigures } from "./measure-orders.js";
import { measureReports, type Results } from "./measure-reports.js";

/** The maximum CPU time for each job after warm-up, as a multiple of SQLite's CPU time. */
const GOALS: Readonly<Record<string, number>> = {
  "create, 1,000 per transaction": 10,
  "modify, 1,000 per transaction": 14,
  "look up by a unique value": 4,
  "get by uuid": 1.5,
  "newest 20 with a given status": 7,
  "read all": 3,
  "one durable write": 4,
  "one durable write, with history": 6,
};

/**
 * Compares typed collections on LMDB with better-sqlite3, both with durable commits, and then compares cr-sqlite with
 * its own SQLite. Each figure is the median of `runs` processes. Returns two Markdown tables.
 */
export const compareSqlite = async (runs: number): Promise<string> => {
  const [sqlite, crSqlite] = [installedSqlite(), installedCrSqlite()];
  const [ours, theirs]: [Run[], Run[]] = [[], []];
  for (let run = 0; run < runs; run += 1) {
    ours.push(await measureRun("concordat", "sqlite", sqlite).finally(endSubjects));
    theirs.push(await measureRun("cr-sqlite", "wasm-sqlite", crSqlite).finally(endSubjects));
  }
  const withGoals = rowsOf(ours).map(({ what, cells, ratio }) => {
    const goal = GOALS[what] ?? 0;
    return [what, ...cells, `at most ${goal} ×: ${ratio <= goal ? "reached" : "missed"}`];
  });
  return [
    markdownTable(["Concordat against better-sqlite3, both durable", ...COLUMNS, "Goal"], withGoals),
    markdownTable(
      ["cr-sqlite against its own SQLite, both as WebAssembly in memory", ...COLUMNS],
      rowsOf(theirs).map(({ what, cells }) => [what, ...cells]),
    ),
  ].join("\n\n");
};

/** The figures of each job, for a database and for its baseline. */
type Run = (readonly [measured: OrderFigures, baseline: OrderFigures])[];

/** Alternates between two fresh processes, so that background load affects both. */
const measureRun = async (measured: DatabaseName, baseline: DatabaseName, folder: string): Promise<Run> => {
  const [first, second] = [startSubject("orders"), startSubject("orders")];
  await Promise.all([first.open(measured, folder), second.open(baseline, folder)]);
  const run: Run = [];
  for (;;) {
    const [one, other] = [await first.measureNext(), await second.measureNext()];
    if (one === undefined || other === undefined) return run;
    run.push([one, other]);
  }
};

const COLUMNS = ["Cold", "Ratio", "Warm", "Ratio"];

/** Returns each job's cells for `COLUMNS`, and its ratio when warm. */
const rowsOf = (runs: readonly Run[]) =>
  (runs[0] ?? []).map(([{ what }], at) => {
    const pairs = runs.flatMap((run) => run.slice(at, at + 1));
    const ratioOf = (phase: "cold" | "warm"): number =>
      median(pairs.map(([measured, baseline]) => measured[phase] / baseline[phase]));
    const cells = (["cold", "warm"] as const).flatMap((phase) => [
      `${median(pairs.map(([measured]) => measured[phase])).toFixed(1)} µs`,
      `${ratioOf(phase).toFixed(1)} ×`,
    ]);
    return { what, cells, ratio: ratioOf("warm") };
  });

/**
 * Compares a retail chain's reporting queries on Concordat and on better-sqlite3, for each number of orders. Returns a
 * Markdown table.
 */
export const compareReports = async (sizes: readonly number[]): Promise<string> => {
  const figures = await measureReports(installedSqlite(), sizes).finally(endSubjects);
  const orders = sizes.map((size) => `${size.toLocaleString("en-US")} orders`);
  // Only the smallest size is measured in a cold process.
  const header = ["Report", "Goal", `First call, ${orders[0]}`, ...orders.map((size) => `Warm, ${size}`)];
  const rows = (figures[0] ?? []).map(({ what, goal, first, unit }, at) => [
    what,
    `${goal} ×`,
    cellOf(first, unit),
    ...figures.map((ofSize) => cellOf(ofSize[at], unit)),
  ]);
  return markdownTable(header, rows);
};

const cellOf = (results: Results | undefined, unit: string): string => {
  if (results === undefined) return "";
  const { ours, sqlite } = results;
  const ratio = ours / sqlite < 0.1 ? "under 0.1" : (ours / sqlite).toFixed(1);
  return `${ratio} × (${Number(ours.toPrecision(3)).toLocaleString("en-US")} ${unit})`;
};
