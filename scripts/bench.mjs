// `npm run bench` builds the repository and runs `apps/bench`.
import { buildAll, install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

install();
buildAll();
pnpm("--filter", "@concordat/bench", "exec", "node", "dist/cli.js", ...process.argv.slice(2));
