import { defineConfig } from "vitest/config";
import { sourceAliases } from "../../scripts/bundle/workspace-sources.mjs";

export default defineConfig({
  test: { alias: sourceAliases, env: { TZ: "UTC" }, include: ["src/**/*.test.ts", "test/**/*.test.ts"] },
});
