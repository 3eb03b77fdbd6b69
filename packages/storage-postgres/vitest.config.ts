import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    ...TEST_DEFAULTS,
    // All test files share one server, which is started before them and stopped afterwards. `npm test` only
    // runs files that need no server.
    globalSetup: process.env.CONCORDAT_TEST_QUICK === "true" ? [] : ["src/testing/global-server.ts"],
  },
});
