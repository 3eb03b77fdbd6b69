import { parseArgs } from "node:util";
import { install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

/**
 * Kills daemons at random moments while they are writing. See docs/internals/testing.md.
 *
 *     npm run chaos -- --cycles 500      sets the number of cycles (the default is 3)
 *     npm run chaos -- --seed 7          uses a different random seed
 */
const { values } = parseArgs({
  options: { cycles: { type: "string" }, cuts: { type: "string" }, seed: { type: "string" } },
});
for (const [name, value] of Object.entries(values)) process.env[`CONCORDAT_CHAOS_${name.toUpperCase()}`] = value;

install();
pnpm("exec", "turbo", "run", "build", "--filter=@concordat/node", "--output-logs=errors-only");
pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "--retry=0", "test/chaos");
