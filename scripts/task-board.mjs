import { pnpm } from "./lib/pnpm.mjs";

pnpm("install", "--frozen-lockfile", "--reporter=append-only", "--loglevel=warn");
pnpm("exec", "turbo", "run", "build", "--filter=@concordat/example-task-board...", "--output-logs=errors-only");
pnpm("--filter=@concordat/example-task-board", "--silent", "start", ...process.argv.slice(2));
