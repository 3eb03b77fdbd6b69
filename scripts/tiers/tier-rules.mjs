/**
 * Assigns each test file to one tier. The patterns omit the suffix `.test.ts` or `.test.js`, and the first matching
 * rule wins. The `quick` tier is `npm test`, and every other tier is `npm run test:NAME`.
 */
export const TIER_RULES = [
  ["long", ["examples/*/test/long/*"]],
  [
    "quick",
    [
      // The main job, on real daemons.
      "apps/node/test/replication/manual-replication",
      "apps/node/test/daemon/small-chain",
      "apps/node/test/repository/tiers",
      // A few seeds of a whole application, in one process.
      "apps/whole-application/src/first-seeds",
      // The guarantees of the merge and the pull.
      "packages/replica/src/scenario/convergence.property",
      "packages/replica/src/scenario/rollback",
      "packages/simulator/src/first-seeds",
      "packages/sync/src/scenario/failover",
      "packages/sync/src/scenario/outbox-sample",
      // These files need no server.
      "packages/storage-postgres/src/{connection-parameters,libpq-environment,medium-error,server-address}",
    ],
  ],
  ["browser", ["apps/node/test/{client,ui}/**", "packages/concordat/test/{nextjs,shared-list,starter}"]],
  ["postgres", ["apps/node/test/{postgres,chaos/shops}/**", "packages/storage-postgres/src/**"]],
  [
    "system",
    [
      "apps/node/test/{chaos,deployment,monitoring}/**",
      "apps/node/test/daemon/neglected-node",
      "apps/node/test/import/import-spreadsheet",
      "packages/concordat/test/container",
      "packages/storage-lmdb/src/directory-lock.property",
      "packages/storage-lmdb/src/{copy-on-write,lock-file-space}",
    ],
  ],
  ["package", ["packages/concordat/test/**", "apps/docs/test/**"]],
  [
    "integration",
    [
      "apps/{bench,node,whole-application}/{src,test}/**",
      "examples/*/test/**",
      "packages/*/src/**/*.property",
      "packages/*/src/scenario/**",
      // These files need the openssl command.
      "packages/protocol/src/tls/**",
      // These files start processes that load the built packages.
      "packages/daemon/src/log/console-output",
      "packages/identity/src/identity-file",
      "packages/replica/src/api/typed-kinds",
      "packages/replica/src/replication/link/program-end",
      "packages/storage-lmdb/src/{capacity,crash,directory-lock}",
      // These files take several seconds each.
      "packages/cluster/src/links/dial-partner",
      "packages/cluster/src/serve/{outbound-only,serve-replica}",
      "packages/http-api/src/routes/{entries-routes,query-results}",
      "packages/import/src/read/{composite-keys,references}",
      "packages/import/src/write/import-notes",
      "packages/membership/src/service/{member-capacity,site-rounds,sites,stress}",
      "packages/membership/src/topology",
      "packages/replica/src/constraint/dangling-references",
      "packages/replica/src/replacement/compact",
      "packages/replica/src/replication/compare/compare",
      "packages/replica/src/replication/consumer/lying-partner",
      "packages/simulator/src/{kinds,simulate}",
      "packages/sync/src/login/*",
    ],
  ],
  ["quick", ["packages/*/{src,test}/**", "apps/ui/{src,test}/**"]],
];
