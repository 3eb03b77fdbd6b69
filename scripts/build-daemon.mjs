// Bundles only the `concordat` command and its web UI into `apps/node/dist`, for the demo and for `npm test`.
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { buildCommand } from "./bundle/command.mjs";
import { buildWebUi } from "./bundle/web-ui.mjs";
import { root } from "./bundle/workspace-sources.mjs";

const dist = join(root, "apps/node/dist");
rmSync(dist, { recursive: true, force: true });
mkdirSync(dist);
await Promise.all([buildWebUi(dist), buildCommand(dist)]);
