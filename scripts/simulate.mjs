import { install } from "./lib/build.mjs";
import { newestNode } from "./lib/newest-node.mjs";
import { pnpm } from "./lib/pnpm.mjs";

install();
pnpm("exec", "turbo", "run", "build", "--filter=@concordat/simulator", "--output-logs=errors-only");
pnpm("--filter", "@concordat/simulator", "exec", newestNode(), "dist/cli.js", ...process.argv.slice(2));
