import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { USER_ENVIRONMENT } from "../user-environment.js";
import type { OrderFigures } from "./measure-orders.js";

/** The maximum CPU time for each job after warm-up, as a multiple of SQLite's CPU time. */
const GOALS: Readonly<Record<string, number>> = {
  "create, 1,000 per transaction": 10,
  "modify, 1,000 per transaction": 14,
  "look up by a unique value": 4,
  "get by uuid": 1.5,
  "newest 20 with a given status": 7,
  "read all": 3,
  "one durable write": 4,
  "one durable write, with history": 4.5,
};

const PROCESSES = 3;

/** Compares typed collections on LMDB with better-sqlite3, both with durable commits. Returns a Markdown table. */
export const compareSqlite = async (): Promise<string> => {
  const folder = installed();
  const runs: (readonly OrderFigures[])[] = [];
  for (let run = 0; run < PROCESSES; run += 1) {
    runs.push(await startSubject("orders").measureOrders(folder));
    await endSubjects();
  }
  const rows = (runs[0] ?? []).map(({ what }, at) => {
    const of = (figure: "early" | "warm" | "microseconds"): number => median(runs.map((run) => run[at]?.[figure] ?? 0));
    const [warm, goal = 0] = [of("warm"), GOALS[what]];
    const cells = [`${warm.toFixed(1)} ×`, `${of("early").toFixed(1)} ×`, `${of("microseconds").toFixed(1)} µs`];
    return `| ${[what, ...cells, `at most ${goal} ×: ${warm <= goal ? "reached" : "missed"}`].join(" | ")} |`;
  });
  return ["| | warm | after 1,000 calls | Concordat, warm | goal |", "|---|---|---|---|---|", ...rows].join("\n");
};

/**
 * Compares a retail chain's reporting queries on Concordat and on better-sqlite3, for each number of orders. Returns a
 * Markdown table.
 */
export const compareReports = async (sizes: readonly number[]): Promise<string> => {
  const figures = await startSubject("reports").measureReports(installed(), sizes);
  await endSubjects();
  const header = ["Report", "Goal", ...sizes.map((size) => `${size.toLocaleString("en-US")} orders`)];
  const rows = (figures[0] ?? []).map(({ what, goal }, at) => [
    what,
    `${goal} ×`,
    ...figures.map((ofSize) => {
      const { ours = 0, sqlite = 1, unit = "" } = ofSize[at] ?? {};
      const ratio = ours / sqlite < 0.1 ? "under 0.1" : (ours / sqlite).toFixed(1);
      return `${ratio} × (${Number(ours.toPrecision(3)).toLocaleString("en-US")} ${unit})`;
    }),
  ]);
  return markdownTable(header, rows);
};

/**
 * Returns the folder that contains better-sqlite3. The package is installed on the first run, so that installing this
 * repository's dependencies does not require compiling it.
 */
export const installed = (): string => {
  const folder = fileURLToPath(new URL("../node_modules/.cache/sqlite", import.meta.url));
  if (existsSync(join(folder, "node_modules", "better-sqlite3"))) return folder;
  mkdirSync(folder, { recursive: true });
  process.stderr.write("Installing better-sqlite3. This may take a few minutes.\n");
  execFileSync("npm", ["install", "--prefix", folder, "better-sqlite3@12"], {
    env: USER_ENVIRONMENT,
    stdio: ["ignore", "ignore", "inherit"],
  });
  return folder;
};
