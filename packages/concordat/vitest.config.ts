import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    ...TEST_DEFAULTS,
    globalSetup: ["test/testing/pack.ts"],
    // Run the files sequentially, because each starts its own processes.
    fileParallelism: false,
  },
});
