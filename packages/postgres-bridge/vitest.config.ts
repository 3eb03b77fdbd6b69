import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

export default defineConfig({ test: TEST_DEFAULTS });
