// Builds the site in dist/site.
//
//     node src/build-site.mjs [--base /PATH/] [--source URL]
//
// `--base` is the path under which the site is served. `--source` is the address of the repository's files.
import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { build } from "vitepress";
import { ROOT } from "./site-pages.mjs";
import { stagePages } from "./stage-pages.mjs";

const PACKAGE = fileURLToPath(new URL("..", import.meta.url));
const pages = join(PACKAGE, "dist/pages");
const { base = "/", source } = parseArgs({ options: { base: { type: "string" }, source: { type: "string" } } }).values;

rmSync(join(PACKAGE, "dist"), { recursive: true, force: true });
cpSync(join(PACKAGE, "template"), pages, { recursive: true });
// The front page shows the first example of the README, which the tests run.
const [example] = /^```js$.*?^```$/ms.exec(readFileSync(join(ROOT, "README.md"), "utf8"));
appendFileSync(join(pages, "index.md"), `${example}\n`);
stagePages(pages, source);
execFileSync(process.execPath, ["node_modules/typedoc/bin/typedoc", "--out", join(pages, "api")], {
  cwd: PACKAGE,
  stdio: "inherit",
});
await build(pages, { base });
