import { defineConfig } from "vitest/config";

/** `pnpm --filter @concordat/node screenshots` makes the pictures of docs/guides/web-ui.md. */
export default defineConfig({
  test: { include: ["test/ui/screenshots.ts"], testTimeout: 180_000, hookTimeout: 60_000 },
});
