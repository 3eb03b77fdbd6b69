import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { newestNode } from "../lib/newest-node.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** The slowest packages start first, so that the faster ones fill the remaining time. */
const SLOWEST = ["apps/node", "packages/replica", "packages/concordat", "packages/simulator", "packages/storage-lmdb"];

/** The slow tests of these packages are simulations in memory, which the newest Node.js runs fastest. */
const SIMULATING = ["packages/crdt", "packages/replica", "packages/simulator", "packages/sync"];

/** @type {(folder: string) => string} */
const selectNode = (folder) =>
  process.env.CONCORDAT_TEST_SIMULATIONS === "newest" && SIMULATING.includes(folder) ? newestNode() : process.execPath;

/**
 * Returns the environment of a package's tests. Node.js 20 parses `NODE_EXTRA_CA_CERTS` at every start, which can take
 * longer than the command under test. Only the tests that install from a registry need those certificates.
 */
const environmentOf = (folder) =>
  folder === "packages/concordat" ? process.env : { ...process.env, NODE_EXTRA_CA_CERTS: undefined };

/**
 * Returns one Vitest command for each package that has some of `files`, with the path of the report that the command
 * will write. Removes the reports of earlier runs.
 */
export const packageRuns = (files) => {
  const folders = new Set([...SLOWEST, ...files.map((file) => file.split("/", 2).join("/"))]);
  return [...folders].flatMap((folder) => {
    const own = files.filter((file) => file.startsWith(`${folder}/`)).map((file) => file.slice(folder.length + 1));
    if (own.length === 0) return [];
    const cwd = join(root, folder);
    const report = join(cwd, "node_modules/.cache/test-report.json");
    rmSync(report, { force: true });
    // Vitest is started directly with the options of the package's script, because pnpm takes a second to start.
    const [, ...options] = JSON.parse(readFileSync(join(cwd, "package.json"), "utf8")).scripts.test.split(" ");
    const args = [
      ...[join(root, "node_modules/vitest/vitest.mjs"), ...options, "--passWithNoTests"],
      `--reporter=${join(root, "scripts/tiers/progress-reporter.mjs")}`,
      ...["--reporter=json", `--outputFile.json=${report}`, ...own],
    ];
    const command = [selectNode(folder), args, { cwd, env: environmentOf(folder) }];
    return [{ name: `the tests of ${folder}`, command, report }];
  });
};
