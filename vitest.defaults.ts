import { sourceAliases } from "./scripts/bundle/workspace-sources.mjs";

/**
 * Most code in a test runs only a few times. This option makes V8 compile code later than usual, which saves a seventh
 * of the CPU time of the `packages/replica` tests. Later versions of Node.js do not support the option.
 */
const LATE_COMPILATION = process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : [];

/** Timeouts exist only to detect hung tests. A busy machine can take ten times as long as an idle one. */
export const HANG_TIMEOUT_MS = 240_000;

/** The test settings that all packages share. Paths are relative to the package's folder. */
export const TEST_DEFAULTS = {
  setupFiles: ["../../scripts/testing/property-seed.mjs", "../../scripts/testing/wait-timeout.mjs"],
  // Sibling packages are imported from source, so a change can be tested without a build.
  alias: sourceAliases,
  // Each run and each package would otherwise compile those sources again.
  experimental: { fsModuleCache: true },
  execArgv: LATE_COMPILATION,
  testTimeout: HANG_TIMEOUT_MS,
  hookTimeout: HANG_TIMEOUT_MS,
  expect: { poll: { timeout: 100_000 } },
  // Let Node.js load the built packages directly, because Vitest would transform them and evaluate them more slowly.
  server: { deps: { external: [/\/packages\/[^/]+\/dist\//] } },
};
