import { defineConfig } from "vitest/config";

/** `pnpm --filter @concordat/node screenshots` uses this configuration to take the screenshots for the web UI guide. */
export default defineConfig({
  test: { include: ["test/ui/screenshots.ts"], testTimeout: 180_000, hookTimeout: 60_000 },
});
