/**
 * @typedef {{ first: number, count: number, isReplay: boolean }} Range
 *
 * @typedef {object} Campaign A campaign has either a `script` or `tests`.
 * @property {string} about
 * @property {number} [count] The default for `--count`. A campaign without it takes neither `--count` nor a seed.
 * @property {(range: Range) => string[]} [script] A script and its arguments. It also receives all further arguments.
 * @property {string[]} [builds] The packages to build first. By default, every package is built.
 * @property {string[]} [tests] A pnpm filter, followed by the arguments for Vitest.
 * @property {(range: Range) => Record<string, string | number>} [env] The settings for those tests.
 * @property {Record<string, { type: "string" | "boolean", variable: string }>} [options] Further settings.
 */

/** @type {(firstFlag: string, range: Range) => string[]} */
const seedFlags = (firstFlag, { first, count, isReplay }) =>
  isReplay ? ["--seed", `${first}`] : [firstFlag, `${first}`, "--seeds", `${count}`];

/** @type {(...flags: string[]) => Partial<Campaign>} */
const simulator = (...flags) => ({
  builds: ["@concordat/simulator"],
  script: (range) => ["packages/simulator/dist/cli.js", ...seedFlags("--from", range), ...flags],
});

/** @type {(command: string, ...flags: string[]) => Partial<Campaign>} */
const fromSources = (command, ...flags) => ({
  builds: [],
  script: (range) => ["scripts/campaigns/run-from-sources.mjs", command, ...seedFlags("--first", range), ...flags],
});

/** @type {(...flags: string[]) => Partial<Campaign>} */
const application = (...flags) => fromSources("apps/whole-application/src/cli.ts", ...flags);

/** @type {(path: string, ...flags: string[]) => string[]} */
const endToEnd = (path, ...flags) => ["@concordat/node", `test/${path}`, ...flags];

const STORAGE_SCENARIOS = [
  ...["access-token", "cleared-storage", "client", "downloads", "files", "full-device", "kept-uploads", "last-writes"],
  ...["lazy-rows", "paged-cache", "sign-out", "unreadable-rows", "unsent-writes"],
];

const SHOP_OPTIONS = {
  seconds: { type: "string", variable: "CONCORDAT_CHAOS_SECONDS" },
  procedures: { type: "string", variable: "CONCORDAT_CHAOS_PROCEDURES" },
  faults: { type: "string", variable: "CONCORDAT_CHAOS_FAULTS" },
};

/** @type {Record<string, Campaign>} */
export const CAMPAIGNS = {
  simulator: { about: "Seeds of the simulator", count: 300, ...simulator() },
  sites: { about: "Seeds of the simulator, all with sites", count: 300, ...simulator("--sites") },
  "faulty-site": {
    about: "Seeds of the simulator in which a site forges changes",
    count: 300,
    ...simulator("--faulty-site", "--steps", "200"),
  },
  resumes: {
    about: "Seeds of the simulator in which machines resume from snapshots with memory",
    count: 1_000,
    ...simulator("--resumes"),
  },
  comparisons: {
    about: "Seeds of the simulator with frequent comparisons, in which no node may report a fork or a difference",
    count: 500,
    ...simulator("--compares"),
  },
  application: { about: "Ordinary seeds of the whole application", count: 300, ...application() },
  care: {
    about: "Ordinary seeds with rules, reassignments, restores, encrypted stores, reverts and counts",
    count: 300,
    ...application("--with", "care,encrypted,revert,count"),
  },
  strict: { about: "Strict seeds with fixed areas", count: 1_000, ...application("--with", "strict,fixed") },
  "old-backups": {
    about: "Strict seeds with fixed areas that restore old backups",
    count: 100,
    ...application("--with", "strict,fixed,stale"),
  },
  moves: {
    about: "Strict seeds that move entries between sites",
    count: 1_000,
    ...application("--with", "strict,incidents,move"),
  },
  "moves-without-sites": {
    about: "Strict seeds that move entries between the devices of full nodes",
    count: 1_000,
    ...application("--with", "strict,noSites,move"),
  },
  "same-call": {
    about: "Schemas whose calls go through every interface, and are compared with a model of the manual",
    count: 1_000,
    ...fromSources("packages/concordat/test/same-call/cli.ts"),
  },
  counters: {
    about: "Histories of one stock counter against a ledger",
    count: 1_000,
    ...fromSources("packages/sync/test/counters-cli.ts"),
  },
  "large-sets": {
    about: "Histories of large sets and maps, with and without the shortcut that checks only their changed parts",
    count: 1_000,
    ...fromSources("packages/replica/test/large-sets-cli.ts"),
  },
  operator: {
    about: "Edits, undos and repeated actions in the web UI's forms and the entry commands",
    count: 1_000,
    ...fromSources("apps/ui/test/operator/cli.ts"),
  },
  starter: {
    about: "Weeks of trading with the starter, whose complete days must equal a ledger",
    count: 500,
    builds: [],
    script: (range) => ["scripts/campaigns/starter-ledger.mjs", ...seedFlags("--first", range)],
  },
  mutants: {
    about: "Deliberate bugs that the tests must detect. Further words select mutants.",
    script: () => ["scripts/mutants.mjs"],
  },
  properties: {
    about: "Cases of every property test",
    count: 500,
    tests: ["./packages/*", "--passWithNoTests", "--testTimeout=3600000", ".property.test."],
    env: ({ first, count }) => ({ FC_SEED: first, CONCORDAT_PROPERTY_RUNS: count }),
  },
  "audit-log": {
    about: "Histories of a follower of the history that restarts, through outages of sites and full nodes",
    count: 200,
    builds: [],
    tests: ["@concordat/replica", "--testTimeout=3600000", "audit-log.property"],
    env: ({ first, count }) => ({ FC_SEED: first, CONCORDAT_PROPERTY_RUNS: count }),
  },
  imports: {
    about: "Editions of a list on two nodes and a site, with edits, deletions and purges",
    count: 500,
    tests: ["@concordat/import", "src/read/editions.property.test.ts"],
    env: ({ first, count }) => ({ FC_SEED: first, CONCORDAT_PROPERTY_RUNS: count }),
  },
  outbox: {
    about: "Histories of the client's outbox",
    count: 2_000,
    builds: [],
    tests: ["@concordat/sync", "outbox-model.property"],
    env: ({ first, count }) => ({ FC_SEED: first, CONCORDAT_PROPERTY_RUNS: count }),
  },
  "encrypted-devices": {
    about: "Histories of the outbox, and the scenarios about a device's storage, all with an encryption key",
    count: 200,
    builds: [],
    tests: ["@concordat/sync", "outbox-model.property", ...STORAGE_SCENARIOS.map((name) => `scenario/${name}.test`)],
    env: ({ first, count }) => ({ CONCORDAT_ENCRYPTED: "true", FC_SEED: first, CONCORDAT_PROPERTY_RUNS: count }),
  },
  "ordinary-devices": {
    about:
      "Histories of the outbox with amended retries, late requests, two tabs, roaming and a final restore or outage",
    count: 2_000,
    ...fromSources("packages/sync/test/ordinary-cli.ts"),
  },
  "hostile-devices": {
    about: "Histories in which a hostile device forges requests next to an honest one",
    count: 2_000,
    ...fromSources("packages/sync/test/hostile-cli.ts"),
  },
  revocations: {
    about: "Grants and revocations on three to five full nodes, through long outages, against a ledger",
    count: 1_000,
    builds: [],
    tests: ["@concordat/replica", "scenario/revocations"],
    env: ({ first, count }) => ({ CONCORDAT_REVOCATIONS_FIRST: first, CONCORDAT_REVOCATIONS_COUNT: count }),
  },
  restores: {
    about:
      "Deletions and restores on three nodes against an oracle. A seed has 20 histories with long outages, and 20 without.",
    count: 100,
    builds: [],
    tests: ["@concordat/replica", "scenario/restores.property"],
    env: ({ first, count }) => ({ CONCORDAT_RESTORES_FIRST: first, CONCORDAT_RESTORES_COUNT: count }),
  },
  directory: {
    about: "Log-ins, grants and revocations on three nodes of the directory example, against a ledger",
    count: 300,
    tests: ["@concordat/example-directory", "ledger"],
    env: ({ first, count }) => ({ CONCORDAT_DIRECTORY_FIRST: first, CONCORDAT_DIRECTORY_COUNT: count }),
  },
  "log-ins": {
    about: "Log-ins of one person in the directory example, whose cost must not grow",
    count: 50_000,
    hasNoSeed: true,
    tests: ["@concordat/example-directory", "many-log-ins", "--testTimeout=3600000"],
    env: ({ count }) => ({ CONCORDAT_LOG_INS: count }),
  },
  rules: {
    about: "Histories in which the entries that rules deliver and permit are compared with a model",
    count: 300,
    builds: [],
    tests: ["@concordat/sync", "scenario/rules.property"],
    env: ({ first, count }) => ({ CONCORDAT_RULES_SEED: first, CONCORDAT_RULES_SEEDS: count }),
  },
  "rule-isolation": {
    about: "Histories in which a hostile device asks two databases that differ only outside its rules",
    count: 2_000,
    builds: [],
    tests: ["@concordat/sync", "scenario/rule-isolation"],
    env: ({ first, count }) => ({ CONCORDAT_RULES_SEED: first, CONCORDAT_RULES_SEEDS: count }),
  },
  reassignments: {
    about: "Histories of the field-service application in the guide on sharing",
    count: 200,
    builds: [],
    tests: ["@concordat/sync", "field-service"],
    env: ({ first, count }) => ({ CONCORDAT_FIELD_SEED: first, CONCORDAT_FIELD_SEEDS: count }),
  },
  clients: {
    about: "Histories of `concordat test-client`, for the TypeScript client and the Python example",
    count: 50,
    tests: endToEnd("client/test-client", "--testNamePattern=passes"),
    env: ({ first, count }) => ({ CONCORDAT_CLIENT_SEED: first, CONCORDAT_CLIENT_HISTORIES: count }),
  },
  "leaving-pages": {
    about: "Saves as the user leaves a page with 200,000 cached entries, for each event and browser",
    count: 50,
    hasNoSeed: true,
    tests: endToEnd("client/leaving-pages", "--testTimeout=3600000", "--hookTimeout=3600000"),
    env: ({ count }) => ({ CONCORDAT_SAVES: count, CONCORDAT_CACHED_ENTRIES: 200_000 }),
  },
  membership: {
    about: "Seeds in which six nodes join, leave and crash",
    count: 50,
    builds: [],
    tests: ["@concordat/membership", "src/service/stress.test.ts"],
    env: ({ first, count }) => ({ CONCORDAT_STRESS_SEED: first, CONCORDAT_STRESS_ROUNDS: count }),
  },
  chaos: {
    about: "Kills and interrupted connections of real processes",
    count: 200,
    tests: endToEnd("chaos", "--exclude=test/chaos/shops/**"),
    env: ({ first, count }) => ({
      CONCORDAT_CHAOS_SEED: first,
      CONCORDAT_CHAOS_CYCLES: count,
      CONCORDAT_CHAOS_CUTS: count,
    }),
  },
  shops: {
    about: "Runs of the chain of shops",
    count: 20,
    tests: endToEnd("chaos/shops"),
    env: ({ first, count }) => ({ CONCORDAT_CHAOS_SEED: first, CONCORDAT_CHAOS_RUNS: count }),
    options: SHOP_OPTIONS,
  },
  drill: {
    about: "Drills of the runbooks in the chain of shops, with devices and the PostgreSQL bridge",
    count: 10,
    tests: endToEnd("chaos/shops"),
    env: ({ first, count }) => ({
      CONCORDAT_CHAOS_SEED: first,
      CONCORDAT_CHAOS_RUNS: count,
      CONCORDAT_CHAOS_DRILL: "true",
    }),
    options: SHOP_OPTIONS,
  },
  soak: {
    about: "Runs of the chain of shops for 20 minutes, in which no node may leak memory or files",
    count: 1,
    tests: endToEnd("chaos/shops"),
    env: ({ first, count }) => ({
      CONCORDAT_CHAOS_SEED: first,
      CONCORDAT_CHAOS_RUNS: count,
      CONCORDAT_CHAOS_SOAK: "true",
    }),
    options: SHOP_OPTIONS,
  },
  damage: {
    about: "Trials that damage a node's files",
    count: 1_000,
    tests: endToEnd("damage/campaign"),
    env: ({ first, count }) => ({ CONCORDAT_DAMAGE_FIRST: first, CONCORDAT_DAMAGE_TRIALS: count }),
    options: {
      verbose: { type: "boolean", variable: "CONCORDAT_DAMAGE_VERBOSE" },
    },
  },
  holes: {
    about: "Histories with damaged entries",
    count: 300,
    tests: endToEnd("damage/random-damage"),
    env: ({ first, count }) => ({
      CONCORDAT_HOLES_SEED: first,
      CONCORDAT_HOLES_RUNS: count,
    }),
  },
  fuzz: {
    about: "Mutated samples for the parsers of untrusted input",
    count: 1_000_000,
    tests: endToEnd("fuzz"),
    env: ({ first, count }) => ({ CONCORDAT_FUZZ_FIRST: first, CONCORDAT_FUZZ_CASES: count }),
  },
  retention: {
    about: "Histories with retention rules and renewed entries",
    count: 300,
    tests: endToEnd("retention/histories.property", "test/retention/renewals.property"),
    env: ({ first, count }) => ({ CONCORDAT_RETENTION_SEED: first, CONCORDAT_RETENTION_SEEDS: count }),
  },
  archive: {
    about: "Kills of an archiving node. The option --spark needs Java and PySpark.",
    count: 100,
    tests: endToEnd("retention/archive-kills"),
    env: ({ first, count }) => ({ CONCORDAT_RETENTION_SEED: first, CONCORDAT_RETENTION_KILLS: count }),
    options: { spark: { type: "boolean", variable: "CONCORDAT_RETENTION_SPARK" } },
  },
  bridge: {
    about: "Seeds of the PostgreSQL bridge's two ledger tests",
    count: 100,
    tests: endToEnd("postgres/bridge-ledger", "test/postgres/postgres-bridge"),
    env: ({ first, count }) => ({ CONCORDAT_BRIDGE_SEEDS: `${first}-${first + count - 1}` }),
  },
  sizes: {
    about: "The promised sizes: 1,000 sites, 36 full nodes and 10,000 online clients",
    tests: endToEnd("sizes", "--maxWorkers=2"),
    env: () => ({
      CONCORDAT_SIZES_SITES: 1_000,
      CONCORDAT_SIZES_NODES: 36,
      CONCORDAT_SIZES_CLIENTS: 10_000,
      CONCORDAT_TEST_BUILT: "true",
      // This campaign measures times, so commits skip their steps as they do in production.
      CONCORDAT_TEST_COMMIT_STEPS: "skip",
      // All sites share one process.
      NODE_OPTIONS: "--max-old-space-size=4096",
    }),
    options: {
      sites: { type: "string", variable: "CONCORDAT_SIZES_SITES" },
      nodes: { type: "string", variable: "CONCORDAT_SIZES_NODES" },
      clients: { type: "string", variable: "CONCORDAT_SIZES_CLIENTS" },
    },
  },
  failover: {
    about: "PostgreSQL failovers with Patroni's default timeouts",
    tests: endToEnd("postgres/postgres-failover"),
    env: () => ({ CONCORDAT_PATRONI_TIMEOUTS: "default" }),
  },
  conditions: {
    about: "Every health condition of a site, with its remedy",
    tests: endToEnd("remedies/site-remedies"),
    env: () => ({ CONCORDAT_SITE_CONDITIONS: "all" }),
  },
};
