// Builds the documentation site, and serves it locally.
//
//     npm run docs                                  builds the site and serves it
//     npm run docs -- [--base PATH] [--source URL]  only builds the site, to be deployed
import { buildAll, install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

const options = process.argv.slice(2);

install();
buildAll();
pnpm("--filter", "@concordat/docs", "run", "site", ...options);
if (options.length === 0) pnpm("--filter", "@concordat/docs", "run", "preview");
