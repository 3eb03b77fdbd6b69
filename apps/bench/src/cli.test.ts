// Runs every benchmark that the README lists at a tiny size, from the build.
import { execFile, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const pathOf = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url));

const CHECKOUT = pathOf("../..");
const chromium = spawnSync(process.execPath, [pathOf("../../scripts/chromium.mjs")], {
  encoding: "utf8",
}).stdout.trim();

const AVAILABLE = { linux: process.platform === "linux", chromium: chromium !== "" };

const RUNS: readonly (readonly [command: string, needs?: keyof typeof AVAILABLE])[] = [
  ["run --only W21"],
  ["check"],
  ["sale"],
  ["sale CHECKOUT --schema starter --history --allows --only route"],
  ["peers --no-powersync"],
  ["operations"],
  ["everyday", "linux"],
  ["search-cost --entries 100"],
  ["pages --entries 200"],
  ["startup", "linux"],
  ["hubs --sites 1,2"],
  ["age --boots 2"],
  ["fleet --sites 2 --vector-rows 1000 --busy-share 1"],
  ["fleet --orders 100 --sites 1"],
  ["retention --days 2 --daily 2 --pass 1"],
  ["large --entries 400"],
  ["parts --shape map"],
  ["sizes"],
  ["devices"],
  ["resends --devices 10"],
  ["repeats"],
  ["storages"],
  ["capacity --sites 2 --rounds 1"],
  ["postgres-hub --sales 2 --commits 2"],
  ["bridge --rows 500"],
  ["client --chromium CHROMIUM", "chromium"],
  ["till --chromium CHROMIUM", "chromium"],
];

/** These benchmarks end when they would install another library. */
const INSTALLING = ["sqlite", "search", "search-quality", "catalogue --products 2500", "peers"];

const bench = (command: string): Promise<{ readonly stdout: string }> => {
  const paths: Readonly<Record<string, string>> = { CHECKOUT, CHROMIUM: chromium };
  const words = command.split(" ").map((word) => paths[word] ?? word);
  const env = { ...process.env, CONCORDAT_BENCH_TINY: "1", ROWS: "100" };
  return promisify(execFile)(process.execPath, [pathOf("dist/cli.js"), ...words], { env });
};

test.for(RUNS)("bench %s prints a table", async ([command, needs], { skip }) => {
  const maySkip = process.env.CI !== "true";
  skip(maySkip && needs !== undefined && !AVAILABLE[needs]);
  const { stdout } = await bench(command).catch((error: Error) => {
    skip(maySkip && error.message.includes("PostgreSQL is not installed"));
    throw error;
  });
  expect(stdout).toMatch(/^\|.+\|$/m);
});

test.for(INSTALLING)("bench %s starts", async (command) => {
  await expect(bench(command)).rejects.toMatchObject({ stderr: expect.stringContaining("This benchmark needs") });
});

test("the README lists every benchmark, and each of them is tested", async () => {
  const namesIn = (text: string, pattern: RegExp): Set<string | undefined> =>
    new Set(Array.from(text.matchAll(pattern), ([, name]) => name));
  const commands = namesIn(String((await bench("--help")).stdout.split("Commands:")[1]), /^ {2}(?!help)([a-z-]+)/gm);
  const table = readFileSync(pathOf("README.md"), "utf8").split(/^\| Arguments|^## Method/m)[1];
  expect(namesIn(String(table), /^\| `([a-z-]+)/gm).add("run")).toEqual(commands);
  expect(namesIn([...RUNS.map(([command]) => command), ...INSTALLING].join("\n"), /^([a-z-]+)/gm)).toEqual(commands);
});
