import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

/**
 * Says that something hangs, not that it is slow: whoever tests on a busy machine, or draws many histories, waits
 * longer.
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
