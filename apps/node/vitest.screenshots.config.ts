import { defineConfig } from "vitest/config";

/** `pnpm --filter @concordat/node screenshots` uses this configuration to take the screenshots for the web UI guide. */
export default defineConfig({
  test: {
    include: ["test/ui/screenshots.ts"],
    setupFiles: ["test/testing/setup.ts"],
    testTimeout: 600_000,
    hookTimeout: 180_000,
  },
});
