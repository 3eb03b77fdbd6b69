import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** The slowest packages start first, so that the faster ones fill the remaining time. */
const SLOWEST = ["apps/node", "packages/replica", "packages/concordat", "packages/simulator", "packages/storage-lmdb"];

/**
 * These packages import the sources of `replica`, which each Vitest process needs about ten seconds to transform. Their
 * quick tests therefore share one process. A package whose quick tests need their own settings cannot be listed here.
 */
const SHARING = [
  "apps/whole-application",
  "packages/archive",
  "packages/cli",
  "packages/client",
  "packages/cluster",
  "packages/daemon",
  "packages/http-api",
  "packages/import",
  "packages/postgres-bridge",
  "packages/simulator",
  "packages/sync",
  "packages/ui-server",
];

/** @typedef {{ name: string, command: [string, string[], object], report: string }} Run */

/** @type {(file: string) => string} */
const folderOf = (file) => file.split("/", 2).join("/");

/**
 * Returns a Vitest command that runs in `folder`, with the path of the report that the command will write. Removes the
 * report of an earlier run.
 *
 * @type {(name: string, folder: string, options: string[], files: string[]) => Run}
 */
const prepareRun = (name, folder, options, files) => {
  const cwd = join(root, folder);
  const report = join(cwd, "node_modules/.cache/test-report.json");
  rmSync(report, { force: true });
  const args = [
    ...[join(root, "node_modules/vitest/vitest.mjs"), ...options],
    `--reporter=${join(root, "scripts/suites/progress-reporter.mjs")}`,
    ...["--reporter=json", `--outputFile.json=${report}`, ...files],
  ];
  return { name, command: [process.execPath, args, { cwd }], report };
};

/**
 * Returns one run for each package that has some of `files`.
 *
 * @type {(files: string[]) => Run[]}
 */
export const packageRuns = (files) =>
  [...new Set([...SLOWEST, ...files.map(folderOf)])].flatMap((folder) => {
    const own = files.filter((file) => folderOf(file) === folder).map((file) => file.slice(folder.length + 1));
    if (own.length === 0) return [];
    // Vitest is started directly with the options of the package's script, because pnpm takes a second to start.
    const [, ...options] = JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")).scripts.test.split(" ");
    return [prepareRun(`the tests of ${folder}`, folder, [...options, "--passWithNoTests"], own)];
  });

/**
 * Returns the runs for the files of the quick suite. The shared run is the longest, so it comes first.
 *
 * @type {(files: string[]) => Run[]}
 */
export const quickRuns = (files) => {
  const shared = files.filter((file) => SHARING.includes(folderOf(file)));
  // Without a list of files, Vitest would run every test of the repository.
  if (shared.length === 0) return packageRuns(files);
  const options = ["run", "--config=scripts/suites/vitest.config.ts"];
  return [
    prepareRun("the tests of the packages that use replica", ".", options, shared),
    ...packageRuns(files.filter((file) => !shared.includes(file))),
  ];
};
