import { defineConfig } from "vitest/config";
import { HANG_TIMEOUT_MS, QUIET_REPLICAS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    include: ["src/**/*.test.ts", "test/**/*.test.ts"],
    execArgv: QUIET_REPLICAS,
    testTimeout: HANG_TIMEOUT_MS,
  },
});
