import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { findOrInstallChromium } from "./chromium.mjs";
import { newestNode } from "./lib/newest-node.mjs";
import { packageFolders } from "./lib/package-folders.mjs";
import { pnpm, pnpmAll } from "./lib/pnpm.mjs";
import { reportOf, summaryOf } from "./lib/test-report.mjs";

const root = new URL("..", import.meta.url);
const REPORT = "node_modules/.cache/test-report.json";

const packages = packageFolders("packages", "apps", "examples").map((folder) => new URL(`${folder}/`, root));
const reports = packages.map((directory) => new URL(REPORT, directory));
for (const report of reports) rmSync(report, { force: true });

const chromium = findOrInstallChromium();
// Always print the failed tests last, because often only the end of a long log is kept.
process.on("exit", () => {
  if (!chromium.path)
    process.stdout.write(
      `\nThe browser tests of the web UI were skipped, because Chromium is not available: ${chromium.reason}\n`,
    );
  if (spawnSync("openssl", ["version"]).status !== 0)
    process.stdout.write(
      "\nThe tests of TLS sockets, PEM files, Kubernetes and the minimal peer were skipped, because openssl is not installed.\n",
    );
  const { text, isRefused } = summaryOf(reports.map(reportOf));
  process.stdout.write(text);
  if (isRefused) process.exitCode ||= 1;
});

if (chromium.path) process.env.CONCORDAT_CHROMIUM = chromium.path;
else if (process.env.CI === "true") {
  process.stderr.write(`The web UI tests need Chromium, which is not available: ${chromium.reason}\n`);
  process.exit(1);
}

pnpm("install", "--frozen-lockfile", "--reporter=append-only", "--loglevel=warn");
pnpm("exec", "turbo", "run", "build", "--output-logs=errors-only");
await pnpmAll(
  [
    ["run", "lint"],
    ["run", "check"],
  ],
  2,
);

/** Returns the command that tests the packages selected by `filters`. It assumes that everything is built. */
const tests = (...filters) => [
  ...["exec", "turbo", "run", "test", "--only", "--force", "--continue=always", "--concurrency=1"],
  ...["--output-logs=new-only", "--log-order=grouped", ...filters.map((filter) => `--filter=${filter}`)],
  ...["--", "--reporter=default", "--reporter=json", `--outputFile.json=${REPORT}`],
];
// The slowest packages start first, so that the faster ones fill the remaining time. More parallelism would cost more
// CPU time.
const LONG = ["@concordat/node", "@concordat/replica", "@concordat/protocol", "@concordat/storage-lmdb"];
const others = LONG.map((name) => `!${name}`);
await pnpmAll(
  [
    ...LONG.slice(0, 2).map((name) => tests(name)),
    tests("./packages/*", "!@concordat/concordat", ...others),
    tests("@concordat/concordat", "./apps/*", "./examples/*", ...others),
    ...LONG.slice(2).map((name) => tests(name)),
    // Run a fixed sample of simulation seeds.
    ["--filter", "@concordat/simulator", "exec", newestNode(), "dist/cli.js", "--seeds", "40"],
  ],
  3,
);
process.stdout.write(
  "\nRun npm run test:long for more property cases, mutants, 5,000 seeds, kill tests, fuzzing, other Node.js versions and benchmarks.\n",
);
