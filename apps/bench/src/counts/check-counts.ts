import { readFileSync, writeFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { Command, Option } from "commander";
import { markdownTable } from "../report/table.js";
import { type Counts, grownCounts } from "./grown-counts.js";

/* The program behind `npm run counts`. It runs in the root of the repository. */

/** The counts of each operation, for each major version of Node.js. */
const BASELINE_FILE = "apps/bench/counts.json";

// V8 only counts in functions that it compiles after this point, so the library is loaded afterwards.
const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
const { countOperation } = await import("./count-operation.js");
const { OPERATIONS } = await import("./operations.js");
const { countHubSales, HUB_SALES } = await import("./count-hub-sales.js");

const { only, save, top } = new Command("counts")
  .description("Count the work of everyday operations. Fails if a count exceeds the baseline by more than 2%.")
  .addOption(
    new Option("--only <name...>", "Count only the given operations.").choices(
      Object.keys({ ...OPERATIONS, ...HUB_SALES }),
    ),
  )
  .option("--top <number>", "Also list the functions that each operation calls most often.", Number)
  .option("--save", "Save the counts as the baseline for this version of Node.js.")
  .parse()
  .opts<{ only?: string[]; save?: true; top?: number }>();

const print = (text: string): unknown => process.stdout.write(`${text}\n`);

const printTable = (title: string, rows: Readonly<Record<string, Counts>>): void => {
  const [first] = Object.values(rows);
  const cells = Object.entries(rows).map(([name, counts]) => [name, ...Object.values(counts).map(String)]);
  if (first) print(`${markdownTable([title, ...Object.keys(first)], cells)}\n`);
};

// The storage uses this clock for its time slices and idle checkpoints, which would make the counts depend on the load.
performance.now = () => 0;

const counted: Record<string, Counts> = {};
for (const [name, operation] of Object.entries(OPERATIONS)) {
  if (only && !only.includes(name)) continue;
  const { counts, callsByFunction } = await countOperation(operation, session);
  counted[name] = counts;
  const mostCalled = [...callsByFunction].sort(([, one], [, other]) => other - one).slice(0, top);
  if (top) print(`${name}: ${mostCalled.map(([called, calls]) => `${called} ${calls.toFixed(1)}`).join(", ")}\n`);
}
printTable("Per item", counted);

if (!only || only.some((name) => name in HUB_SALES)) {
  await session.post("Profiler.stopPreciseCoverage");
  const hubSales = await countHubSales();
  if (hubSales === undefined) {
    print("PostgreSQL is not installed, so a hub's statements were not counted. Run: apt-get install postgresql\n");
    if (process.env.CI === "true") process.exitCode = 1;
  } else printTable("Per sale on PostgreSQL", hubSales);
  Object.assign(counted, hubSales);
}

const version = `Node.js ${Number.parseInt(process.versions.node, 10)}`;
const baselines: Record<string, Record<string, Counts>> = JSON.parse(readFileSync(BASELINE_FILE, "utf8"));
const baseline = baselines[version];
if (save) {
  // An operation that did not run keeps its baseline, unless the operation no longer exists.
  const kept = Object.entries(baseline ?? {}).filter(([name]) => name in OPERATIONS || name in HUB_SALES);
  baselines[version] = { ...Object.fromEntries(kept), ...counted };
  writeFileSync(BASELINE_FILE, `${JSON.stringify(baselines, undefined, 2)}\n`);
} else if (baseline === undefined) {
  print(`Nothing was checked, because ${BASELINE_FILE} has no baseline for ${version}. To add one, pass --save.`);
  if (process.env.CI === "true") process.exitCode = 1;
} else {
  const grown = Object.entries(counted).flatMap(([name, counts]) =>
    grownCounts(counts, baseline[name]).map((growth) => `  ${name}: ${growth}`),
  );
  if (grown.length > 0) {
    print(`These counts have grown by more than 2%:\n${grown.join("\n")}`);
    print("To find the cause, compare the output of `npm run counts -- --top 50` before and after your change.");
    print("If the added work is necessary, run `npm run counts -- --save`, and give the reason in the commit message.");
    process.exitCode = 1;
  }
}
