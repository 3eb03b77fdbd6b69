import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

/**
 * @typedef {object} SitePage
 * @property {string} path The absolute path of the Markdown file.
 * @property {string} route The path of the page in the site, such as `guides/schema.md`.
 * @property {string} title
 * @property {string} group The heading under which the navigation lists the page.
 */

/** Custom routes for the two READMEs, which would otherwise replace the front page. */
const ROUTES = { "README.md": "overview.md", "docs/README.md": "contents.md" };

/** @type {(path: string, group: string) => SitePage} */
const pageAt = (path, group) => {
  const [, heading = path] = /^# (.*)/.exec(readFileSync(path, "utf8")) ?? [];
  const inRepository = relative(ROOT, path).replaceAll(sep, "/");
  const route = (ROUTES[inRepository] ?? inRepository.replace(/^docs\//, "")).replace(/README\.md$/, "index.md");
  return { path, route, group, title: heading.replaceAll("`", "") };
};

/**
 * Returns the pages of a folder, ordered and grouped as in its table of contents.
 *
 * @type {(folder: string) => SitePage[]}
 */
const contentsOf = (folder) =>
  readFileSync(join(ROOT, folder, "README.md"), "utf8")
    .split(/^##+ /m)
    .slice(1)
    .flatMap((section) =>
      [...section.matchAll(/\]\(([^)]+\.md)\)/g)].map(([, link]) =>
        pageAt(join(ROOT, folder, link), section.slice(0, section.indexOf("\n"))),
      ),
    );

/** @type {(parent: string, group: string) => SitePage[]} */
const readmesIn = (parent, group) =>
  readdirSync(join(ROOT, parent))
    .map((name) => join(ROOT, parent, name, "README.md"))
    .filter((path) => existsSync(path))
    .map((path) => pageAt(path, group));

/**
 * All pages of the site except its front page and the API reference, in the order of the navigation.
 *
 * @type {readonly SitePage[]}
 */
export const SITE_PAGES = [
  { ...pageAt(join(ROOT, "README.md"), "Start"), title: "What is Concordat?" },
  ...contentsOf("docs"),
  ...contentsOf("docs/internals"),
  pageAt(join(ROOT, "examples/README.md"), "Examples"),
  ...readmesIn("examples", "Examples"),
  ...readmesIn("packages", "Packages"),
  ...readmesIn("apps", "Packages"),
  ...["docs/README.md", "CHANGELOG.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "SECURITY.md"].map((name) =>
    pageAt(join(ROOT, name), "Project"),
  ),
];
