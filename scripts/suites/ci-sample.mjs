/**
 * The test files that `.ci/run` runs after `npm test`, written as in `suite-rules.mjs`. The end-to-end tests in this
 * list guard data, rights and compatibility. CI should take about 45 minutes, so a slow addition must displace a file.
 */
export const CI_SAMPLE = [
  "packages/!(concordat)/**",
  "packages/concordat/test/{client-size,manifest,public-api,same-call/{every-match,same-call},shared-replica,starter,starter-ledger,unknown-options}",
  "apps/{bench,whole-application}/**",
  "apps/node/test/{repository,security,backup,chaos/shops}/**",
  "apps/node/test/chaos/{kill,full-disk}",
  "apps/node/test/client/{browsers,test-client}",
  "apps/node/test/compatibility/**",
  "apps/node/test/daemon/{database-directory,missing-data}",
  "apps/node/test/damage/{holes,repair,tablet-replay}",
  "apps/node/test/data/{erased-person,unbroken-writes}",
  "apps/node/test/import/{import,import-keys,import-restore}",
  "apps/node/test/login/{issuers,sync-listener}",
  "apps/node/test/monitoring/embedded-nodes",
  "apps/node/test/postgres/{bridge-*,combined-restore,postgres-bridge,released-*}",
  "apps/node/test/replication/{conformance,refresh}",
  "apps/node/test/retention/{archive-kills,partner-waits}",
  "apps/node/test/sites/{fixed-areas,site-lifecycle,sites,stolen-site}",
  "apps/node/test/sizes/*",
  "apps/node/test/ui/{access,concurrent-writes,forms}",
  "apps/ui/test/operator/operator",
  "examples/directory/test/*",
  "examples/minimal-peer/test/vectors",
];
