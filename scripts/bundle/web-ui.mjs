import { cpSync } from "node:fs";
import { join } from "node:path";
import { build } from "vite";
import { root } from "./workspace-sources.mjs";

const ui = join(root, "apps/ui");

/** Builds the web UI from its sources, and copies it into the `ui` folder of `dist`. */
export const buildWebUi = async (dist) => {
  await build({ configFile: join(ui, "vite.config.ts"), root: join(ui, "src"), logLevel: "warn" });
  cpSync(join(ui, "dist/static/ui"), join(dist, "ui"), { recursive: true });
};
