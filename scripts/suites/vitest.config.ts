// Configures the run that several packages share in `npm test`. See `package-runs.mjs`.
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

// The default paths are relative to a package's folder, which is as deep as this folder.
const setupFiles = TEST_DEFAULTS.setupFiles.map((file) => fileURLToPath(new URL(file, import.meta.url)));

export default defineConfig({ test: { ...TEST_DEFAULTS, setupFiles, isolate: false } });
