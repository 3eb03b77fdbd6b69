import { parseArgs } from "node:util";
import { install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

/**
 * Damages the files of stopped and running nodes at random. See docs/internals/damaged-files.md.
 *
 *     npm run damage -- --trials 1000 --seed 7             sets the number of trials (the default is 24) and the seed
 *     npm run damage -- --first 123 --trials 1 --verbose   repeats one trial, and prints its events
 *     npm run damage -- --released                         uses files without checksums, and only reports the outcomes
 */
const [number, flag] = [{ type: "string" }, { type: "boolean" }];
const { values } = parseArgs({
  options: { trials: number, seed: number, first: number, released: flag, verbose: flag },
});
for (const [name, value] of Object.entries(values)) process.env[`CONCORDAT_DAMAGE_${name.toUpperCase()}`] = value;

install();
pnpm("exec", "turbo", "run", "build", "--filter=@concordat/node", "--output-logs=errors-only");
pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "test/damage/campaign");
