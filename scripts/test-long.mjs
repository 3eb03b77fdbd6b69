import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { buildAll, install } from "./lib/build.mjs";
import { installedNodes, newestNode } from "./lib/newest-node.mjs";
import { packageFolders } from "./lib/package-folders.mjs";
import { pnpm } from "./lib/pnpm.mjs";

/**
 * Runs the tests that are too slow for `npm run test:all`. Run them before a release.
 *
 *     npm run test:long                          runs all parts
 *     npm run test:long -- mutants seeds=20000   runs selected parts, optionally with a number of repetitions
 */
const PARTS = {
  mutants: { run: () => pnpm("run", "mutants") },
  properties: { times: 500, run: (cases) => testProperties(String(cases)) },
  long: { run: () => pnpm("--filter", "./examples/*", "run", "--if-present", "test:long") },
  seeds: {
    times: 5_000,
    // A fault class is considered tested if it is triggered in at least one eighth of the seeds.
    run: (seeds) => simulate("--seeds", String(seeds), "--each-fault", String(Math.floor(seeds / 8))),
  },
  application: { times: 2_000, run: (seeds) => pnpm("run", "test:application", "--seeds", String(seeds)) },
  strict: {
    times: 1_000,
    run: (seeds) => pnpm("run", "test:application", "--with", "strict", "--seeds", String(seeds)),
  },
  forgeries: { times: 1_000, run: (seeds) => simulate("--faulty-site", "--steps", "200", "--seeds", String(seeds)) },
  topologies: { times: 50, run: (rounds) => stressMembership(String(rounds)) },
  kills: { times: 200, run: (cycles) => pnpm("run", "chaos", "--cycles", String(cycles), "--cuts", String(cycles)) },
  shops: { times: 20, run: (runs) => pnpm("run", "chaos", "shops", "--runs", String(runs)) },
  soak: { run: () => pnpm("run", "chaos", "shops", "--soak") },
  damage: { times: 1_000, run: (trials) => pnpm("run", "damage", "--trials", String(trials)) },
  holes: { times: 300, run: (runs) => testHoles(runs) },
  retention: { times: 300, run: (seeds) => testRetention("histories.property", "SEEDS", seeds) },
  renewals: { times: 300, run: (seeds) => testRetention("renewals.property", "SEEDS", seeds) },
  archive: { times: 100, run: (kills) => testRetention("archive-kills", "KILLS", kills) },
  spark: { run: () => testRetention("archive-kills", "SPARK", true) },
  bridge: { times: 50, run: (seeds) => testBridge(seeds) },
  failover: { run: () => testFailover() },
  conditions: { run: () => testSiteConditions() },
  fleet: { times: 1_000, run: (sites) => testFleet(String(sites)) },
  fuzz: { times: 1_000_000, run: (cases) => pnpm("run", "fuzz", "--cases", String(cases)) },
  nodes: { run: () => testOnOtherNodes() },
  speed: { run: () => pnpm("--filter", "@concordat/bench", "run", "check-speed") },
};

const simulate = (...options) =>
  pnpm("--filter", "@concordat/simulator", "exec", newestNode(), "dist/cli.js", ...options);

/**
 * Runs the membership stress test, in which six nodes join, leave and crash at random, for the given number of rounds.
 */
const stressMembership = (rounds) => {
  process.env.CONCORDAT_STRESS_ROUNDS = rounds;
  pnpm("--filter", "@concordat/membership", "exec", "vitest", "run", "--no-isolate", "src/service/stress.test.ts");
  delete process.env.CONCORDAT_STRESS_ROUNDS;
};

/** Runs one of the retention tests with a setting. The Spark test needs Java and `pip install pyspark`. */
const testRetention = (name, setting, value) => {
  process.env[`CONCORDAT_RETENTION_${setting}`] = String(value);
  pnpm("--filter", "@concordat/node", "exec", "vitest", "run", `test/retention/${name}.test.ts`);
  delete process.env[`CONCORDAT_RETENTION_${setting}`];
};

/** Runs random histories with damaged entries, and a sixth as many next to a node of version 0.7.0. */
const testHoles = (runs) => {
  process.env.CONCORDAT_HOLES_RUNS = String(runs);
  process.env.CONCORDAT_HOLES_RELEASED_RUNS = String(Math.ceil(runs / 6));
  pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "test/damage/random-damage.test.ts");
  delete process.env.CONCORDAT_HOLES_RUNS;
  delete process.env.CONCORDAT_HOLES_RELEASED_RUNS;
};

/** Triggers every possible health condition on a site, and follows the remedy that the hub reports. */
const testSiteConditions = () => {
  process.env.CONCORDAT_SITE_CONDITIONS = "all";
  pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "test/remedies/site-remedies.test.ts");
  delete process.env.CONCORDAT_SITE_CONDITIONS;
};

const testBridge = (seeds) => {
  process.env.CONCORDAT_BRIDGE_SEEDS = `1-${seeds}`;
  pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "test/postgres/postgres-bridge.test.ts");
  delete process.env.CONCORDAT_BRIDGE_SEEDS;
};

/** Runs the PostgreSQL failover tests with Patroni's default timeouts, so that each failover takes real time. */
const testFailover = () => {
  process.env.CONCORDAT_PATRONI_TIMEOUTS = "default";
  pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "test/postgres/postgres-failover.test.ts");
  delete process.env.CONCORDAT_PATRONI_TIMEOUTS;
};

/** Runs the given number of sites that write to two hubs, and kills one hub. */
const testFleet = (sites) => {
  process.env.CONCORDAT_FLEET_SITES = sites;
  pnpm("--filter", "@concordat/node", "exec", "vitest", "run", "test/sites/hub-failover.test.ts");
  delete process.env.CONCORDAT_FLEET_SITES;
};

/** Runs the property tests with more cases than usual (see `property-seed.mjs`). */
const testProperties = (cases) => {
  process.env.CONCORDAT_PROPERTY_RUNS = cases;
  pnpm("--filter", "./packages/*", "--workspace-concurrency=1", "exec", "vitest", ...PROPERTIES);
  delete process.env.CONCORDAT_PROPERTY_RUNS;
};
const PROPERTIES = ["run", "--no-isolate", "--passWithNoTests", "--testTimeout=3600000", ".property.test."];

const testOnOtherNodes = () => {
  installedNodes().forEach(testOn);
  process.env.CONCORDAT_NODE_VERSIONS = "all";
  pnpm("--filter", "@concordat/concordat", "run", "test");
  delete process.env.CONCORDAT_NODE_VERSIONS;
};

/** Runs the tests of the libraries and the daemon on another Node.js version. */
const testOn = (node) => {
  const packages = packageFolders("packages");
  // The installation tests in packages/concordat iterate over the Node.js versions themselves.
  for (const directory of [...packages.filter((name) => name !== "packages/concordat"), "apps/node"]) {
    const cwd = fileURLToPath(new URL(`../${directory}/`, import.meta.url));
    process.stdout.write(`${directory} on ${node}\n`);
    const vitest = fileURLToPath(new URL("../node_modules/vitest/vitest.mjs", import.meta.url));
    const { status } = spawnSync(node, [vitest, "run", "--no-isolate"], { cwd, stdio: "inherit" });
    if (status !== 0) process.exit(status ?? 1);
  }
};

const asked = process.argv.slice(2).map((argument) => argument.split("="));
for (const [name] of asked) {
  if (name in PARTS) continue;
  process.stderr.write(`Unknown part "${name}". Choose from: ${Object.keys(PARTS).join(", ")}\n`);
  process.exit(2);
}

// This tier also installs the other versions of Node.js.
install([]);
buildAll();
for (const [name, times] of asked.length > 0 ? asked : Object.keys(PARTS).map((part) => [part])) {
  const startedAt = performance.now();
  PARTS[name].run(times ? Number(times) : PARTS[name].times);
  process.stdout.write(`${name}: done in ${Math.round((performance.now() - startedAt) / 1_000)} s\n`);
}
