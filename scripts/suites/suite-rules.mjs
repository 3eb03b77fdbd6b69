/**
 * Assigns each test file to one suite. The patterns omit the suffix `.test.ts` or `.test.js`, and the first matching
 * rule wins. The `quick` suite is `npm test`, and every other suite is `npm test -- NAME`.
 */
export const SUITE_RULES = [
  [
    "quick",
    [
      // The main job, on real daemons.
      "apps/node/test/replication/manual-replication",
      "apps/node/test/daemon/small-chain",
      "apps/node/test/repository/suites",
      // A few seeds of a whole application, in one process.
      "apps/whole-application/src/first-seeds",
      // The guarantees of the merge and the pull.
      "packages/replica/src/scenario/convergence.property",
      "packages/replica/src/scenario/rollback",
      "packages/simulator/src/first-seeds",
      "packages/sync/src/scenario/failover",
      "packages/sync/src/scenario/ordinary-devices",
      "packages/sync/src/scenario/outbox-sample",
      // These files need no server.
      "packages/storage-postgres/src/{connection-parameters,libpq-environment,medium-error,server-address}",
    ],
  ],
  ["repository", ["apps/node/test/repository/**", "apps/bench/src/**"]],
  ["compatibility", ["apps/node/test/compatibility/**"]],
  ["server", ["apps/node/test/{commands,daemon,data,deployment,fuzz,manual,monitoring,remedies,security}/**"]],
  ["shops", ["apps/node/test/chaos/shops/**", "apps/whole-application/src/**", "packages/concordat/test/starter*"]],
  ["cluster", ["apps/node/test/{chaos,membership,replication,sites,sizes}/**"]],
  [
    "damage",
    [
      "apps/node/test/{backup,damage}/**",
      "packages/storage-lmdb/src/{copy-on-write,directory-lock.property,lock-file-space}",
    ],
  ],
  [
    "import",
    [
      "apps/node/test/import/**",
      "packages/import/src/**/*.property",
      "packages/import/src/read/{composite-keys,decisions,references}",
    ],
  ],
  ["retention", ["apps/node/test/retention/**"]],
  ["ui", ["apps/node/test/ui/**", "apps/ui/test/operator/*"]],
  ["browser", ["apps/node/test/{client,login}/**", "packages/concordat/test/nextjs"]],
  ["postgres", ["apps/node/test/postgres/**", "packages/postgres-bridge/test/**", "packages/storage-postgres/src/**"]],
  ["package", ["packages/concordat/test/**", "apps/docs/test/**"]],
  ["examples", ["examples/*/test/**"]],
  [
    "libraries",
    [
      "packages/*/src/**/*.property",
      "packages/*/src/scenario/**",
      // These files need the openssl command.
      "packages/protocol/src/tls/**",
      // These files start processes that load the built packages.
      "packages/daemon/src/log/console-output",
      "packages/identity/src/identity-file",
      "packages/replica/src/api/typed-kinds",
      "packages/replica/src/replication/link/program-end",
      "packages/storage-lmdb/src/{capacity,crash,directory-lock,free-list,shared-lmdb}",
      // These files take several seconds each.
      "packages/cluster/src/links/dial-partner",
      "packages/cluster/src/serve/{outbound-only,quiet-cluster,serve-replica}",
      "packages/http-api/src/routes/{entries-routes,query-results}",
      "packages/membership/src/service/{member-capacity,ring,site-rounds,sites,stress}",
      "packages/membership/src/topology",
      "packages/replica/src/conflict/doubtful-references",
      "packages/replica/src/replacement/compact",
      "packages/replica/src/replication/compare/compare",
      "packages/replica/src/replication/consumer/lying-partner",
      "packages/simulator/src/{kinds,simulate}",
      "packages/sync/src/login/*",
    ],
  ],
  ["quick", ["packages/*/{src,test}/**", "apps/ui/{src,test}/**"]],
];

/** The names of all suites. */
export const SUITES = [...new Set(SUITE_RULES.map(([suite]) => suite))];
