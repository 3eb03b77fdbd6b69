import { install, node } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

const EXAMPLE = "@concordat/example-postgres-bridge";

install(["{.}", `${EXAMPLE}...`]);
node("packages/concordat/build.mjs");
pnpm(`--filter=${EXAMPLE}`, "--silent", "start", ...process.argv.slice(2));
