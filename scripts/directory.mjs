import { install, node } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

const EXAMPLE = "@concordat/example-directory";

install(["{.}", `${EXAMPLE}...`]);
node("packages/concordat/build.mjs");
pnpm(`--filter=${EXAMPLE}`, "--silent", "build", "--silent");
pnpm(`--filter=${EXAMPLE}`, "--silent", "start");
