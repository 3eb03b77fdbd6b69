import { defineConfig } from "vitest/config";
import { HANG_TIMEOUT_MS } from "../../vitest.defaults.js";

export default defineConfig({ test: { testTimeout: HANG_TIMEOUT_MS, hookTimeout: HANG_TIMEOUT_MS } });
