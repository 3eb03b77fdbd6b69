/**
 * Most code in a test runs only a few times. This option makes V8 compile code later than usual, which saves a seventh
 * of the CPU time of the `packages/replica` tests. Later versions of Node.js do not support the option.
 */
const LATE_COMPILATION = process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : [];

/** Timeouts exist only to detect hung tests. A busy machine can take ten times as long as an idle one. */
export const HANG_TIMEOUT_MS = 900_000;

/** The test settings that all packages share. Paths are relative to the package's folder. */
export const TEST_DEFAULTS = {
  setupFiles: ["../../scripts/testing/property-seed.mjs", "../../scripts/testing/wait-timeout.mjs"],
  execArgv: LATE_COMPILATION,
  testTimeout: HANG_TIMEOUT_MS,
  hookTimeout: HANG_TIMEOUT_MS,
  expect: { poll: { timeout: 100_000 } },
  // Let Node.js load the built packages directly, because Vitest would transform them and evaluate them more slowly.
  server: { deps: { external: [/\/packages\/[^/]+\/dist\//] } },
};
