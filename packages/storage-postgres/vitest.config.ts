import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    ...TEST_DEFAULTS,
    // All test files share one server, which is started before them and stopped afterwards.
    globalSetup: ["src/testing/global-server.ts"],
  },
});
