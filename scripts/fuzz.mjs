import { parseArgs } from "node:util";
import { install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

/**
 * Feeds mutated samples to the parsers of untrusted input. See docs/internals/security.md.
 *
 *     npm run fuzz -- --cases 10000000                   sets the number of cases (the default is 20,000)
 *     npm run fuzz -- --seed 7 --first 123 --cases 1     replays one case
 */
const { values } = parseArgs({
  options: { cases: { type: "string" }, seed: { type: "string" }, first: { type: "string" } },
});
for (const [name, value] of Object.entries(values)) process.env[`CONCORDAT_FUZZ_${name.toUpperCase()}`] = value;

install();
pnpm("exec", "turbo", "run", "build", "--filter=@concordat/node", "--output-logs=errors-only");
pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "test/fuzz");
