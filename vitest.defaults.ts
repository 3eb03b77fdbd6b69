import { sourceAliases } from "./scripts/bundle/workspace-sources.mjs";

/**
 * Many tests damage disks, clocks and links on purpose, and a replica without a `log` prints a warning for each fault.
 * A test of such a warning passes a `log`, or watches `process.emitWarning`.
 */
export const QUIET_REPLICAS = ["--disable-warning=ConcordatWarning"];

/**
 * Timeouts exist only to detect hung tests. A busy machine can take ten times as long as an idle one, and some tests of
 * the slower suites need a minute.
 */
export const HANG_TIMEOUT_MS = process.env.CONCORDAT_TEST_BUILT === "true" ? 600_000 : 300_000;

/**
 * Returns the timeout for a test whose length is chosen with an environment variable. `size` is the variable's value.
 * A campaign may take hours, but the default sample may not.
 */
export const campaignTimeoutMs = (size: string | undefined): number =>
  size === undefined ? HANG_TIMEOUT_MS : 8 * 3_600_000;

/** The test settings that all packages share. Paths are relative to the package's folder. */
export const TEST_DEFAULTS = {
  setupFiles: ["../../scripts/testing/property-seed.mjs", "../../scripts/testing/wait-timeout.mjs"],
  // Sibling packages are imported from source, so a change can be tested without a build. The slower suites build every
  // package anyway. They import those builds, which run faster and are what users install.
  alias: process.env.CONCORDAT_TEST_BUILT === "true" ? [] : sourceAliases,
  // A commit also runs the steps that it would skip, and fails the test if one of them finds anything.
  env: { CONCORDAT_TEST_COMMIT_STEPS: process.env.CONCORDAT_TEST_COMMIT_STEPS ?? "assert" },
  execArgv: QUIET_REPLICAS,
  testTimeout: HANG_TIMEOUT_MS,
  hookTimeout: HANG_TIMEOUT_MS,
  expect: { poll: { timeout: 100_000 } },
  // Let Node.js load the built packages and the bundles of earlier releases directly. Vitest would take seconds to
  // transform each bundle, and would evaluate it more slowly.
  server: { deps: { external: [/\/packages\/[^/]+\/dist\//, /\/dist\/library\.mjs$/] } },
};
