import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    ...TEST_DEFAULTS,
    // One server for all files, started and stopped around them.
    globalSetup: ["src/testing/global-server.ts"],
  },
});
