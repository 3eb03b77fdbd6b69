// Checks a whole release. It continues after a failure, and ends with a table of the parts and their times.
//
//     npm run test:release                      runs every part
//     npm run test:release -- import mutants    runs the named parts
//     npm run test:release -- --list            prints the names of the parts as JSON
import { join } from "node:path";
import { install } from "./lib/build.mjs";
import { parseNames } from "./lib/usage.mjs";
import { RELEASE_PARTS } from "./suites/release-parts.mjs";
import { runParts } from "./suites/run-parts.mjs";

const all = Object.keys(RELEASE_PARTS);
const { values, names } = parseNames("part", all, { list: { type: "boolean" } });
if (values.list) {
  process.stdout.write(`${JSON.stringify(all)}\n`);
  process.exit(0);
}

install([]);
// A missing program must fail its part instead of skipping tests.
process.env.CI = "true";

const { exitCode, summary } = runParts(
  (names.length > 0 ? names : all).map((name) => {
    const [script, ...args] = RELEASE_PARTS[name];
    return { name, args: [join(import.meta.dirname, script), ...args] };
  }),
);
process.stdout.write(summary);
process.exitCode = exitCode;
