import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

/**
 * The timeout is meant to catch tests that hang, not tests that are slow. It allows for a busy machine, and grows with
 * the number of property test runs.
 */
const testTimeout = TEST_DEFAULTS.testTimeout + 1_000 * Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 0);

export default defineConfig({
  test: {
    ...TEST_DEFAULTS,
    testTimeout,
    setupFiles: [...TEST_DEFAULTS.setupFiles, "src/testing/setup.ts"],
    sequence: { setupFiles: "list" },
  },
});
