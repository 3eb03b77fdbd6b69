import { install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

install();
pnpm("exec", "turbo", "run", "build", "--filter=@concordat/example-task-board...", "--output-logs=errors-only");
pnpm("--filter=@concordat/example-task-board", "--silent", "start", ...process.argv.slice(2));
