import { pnpm } from "./lib/pnpm.mjs";

pnpm("install", "--frozen-lockfile", "--reporter=append-only", "--loglevel=warn");
pnpm("exec", "turbo", "run", "build", "--output-logs=errors-only");
pnpm("--filter", "@concordat/docs", "run", "site");

process.stdout.write(`\nOpen ${new URL("../apps/docs/dist/site/index.html", import.meta.url)} in your browser.\n`);
