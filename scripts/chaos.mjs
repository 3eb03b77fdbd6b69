import { parseArgs } from "node:util";
import { filtersForTiers, install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

/**
 * Disrupts real processes while they are writing. See docs/internals/testing.md.
 *
 *     npm run chaos -- --cycles 500 --cuts 200 --seed 7    runs the tests of single faults at a larger size
 *     npm run chaos -- shops                               runs a chain of shops once, with every procedure
 *
 * The chain of shops has these options:
 *
 *     --seed 100 --runs 20           runs consecutive seeds, each of which chooses its procedures
 *     --seconds 300                  sets how long the shops sell (the default is 90)
 *     --procedures spare,closing     runs these procedures, or `all`, or `none`
 *     --faults kill,freeze           causes only these faults
 *     --soak                         checks for 20 minutes that memory and open files level off
 */
const TEXT = { type: "string" };
const SHOP_OPTIONS = {
  seed: TEXT,
  runs: TEXT,
  seconds: TEXT,
  procedures: TEXT,
  faults: TEXT,
  soak: { type: "boolean" },
};
const NUMBERS = ["cuts", "cycles", "runs", "seconds", "seed"];

const isShops = process.argv[2] === "shops";
const { values } = parseArgs({
  args: process.argv.slice(isShops ? 3 : 2),
  options: isShops ? SHOP_OPTIONS : { cycles: TEXT, cuts: TEXT, seed: TEXT },
});
for (const [name, value] of Object.entries(values)) {
  if (NUMBERS.includes(name) && !/^\d+$/.test(value)) {
    process.stderr.write(`--${name} must be a non-negative integer, but got "${value}".\n`);
    process.exit(2);
  }
  process.env[`CONCORDAT_CHAOS_${name.toUpperCase()}`] = String(value);
}

install(filtersForTiers(isShops ? ["postgres"] : []));
const packages = ["--filter=@concordat/node", ...(isShops ? ["--filter=@concordat/concordat"] : [])];
pnpm("exec", "turbo", "run", "build", ...packages, "--output-logs=errors-only");
// Node.js 20 would parse these certificates in every process that a test starts.
delete process.env.NODE_EXTRA_CA_CERTS;
const files = isShops ? ["test/chaos/shops"] : ["test/chaos", "--exclude=test/chaos/shops/**"];
pnpm("--filter", "@concordat/node", "exec", "vitest", "run", ...files);
