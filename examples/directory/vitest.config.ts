import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

// The example imports the built package, as an application does.
export default defineConfig({ test: { ...TEST_DEFAULTS, alias: [] } });
