import { defineConfig } from "vitest/config";
import { HANG_TIMEOUT_MS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    include: ["src/**/*.test.ts", "test/**/*.test.ts"],
    testTimeout: HANG_TIMEOUT_MS,
  },
});
