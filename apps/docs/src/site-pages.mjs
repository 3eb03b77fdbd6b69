import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

/**
 * @typedef {object} SitePage
 * @property {string} path The absolute path of the Markdown file.
 * @property {string} route The path of the page in the site, such as `guides/schema.md`.
 * @property {string} title
 * @property {string | undefined} group The heading under which the navigation lists the page, if it does.
 */

/**
 * Custom routes. The two READMEs would otherwise replace the front page, and the security policy would replace
 * `docs/security.md`, because VitePress ignores case.
 */
const ROUTES = { "README.md": "overview.md", "docs/README.md": "contents.md", "SECURITY.md": "security-policy.md" };

/** @type {(file: string, group?: string) => SitePage} */
const pageAt = (file, group) => {
  const path = join(ROOT, file);
  const [, heading = file] = /^# (.*)/.exec(readFileSync(path, "utf8")) ?? [];
  const route = (ROUTES[file] ?? file.replace(/^docs\//, "")).replace(/README\.md$/, "index.md");
  return { path, route, group, title: heading.replaceAll("`", "") };
};

/**
 * Returns the sections of a page, each with the Markdown files that it links to.
 *
 * @type {(file: string) => { heading: string, files: string[] }[]}
 */
const sectionsOf = (file) =>
  readFileSync(join(ROOT, file), "utf8")
    .split(/^## /m)
    .slice(1)
    .map((section) => ({
      heading: section.slice(0, section.indexOf("\n")),
      files: [...section.matchAll(/\]\(([^):#]+\.md)[)#]/g)].map(([, link]) => posix.join(posix.dirname(file), link)),
    }));

/**
 * Returns a page, followed by the pages that one of its sections lists.
 *
 * @type {(file: string, heading: string, group: string) => SitePage[]}
 */
const listedIn = (file, heading, group) => {
  const section = sectionsOf(file).find((one) => one.heading === heading);
  if (section === undefined) throw new Error(`${file} has no section "${heading}", which the navigation needs.`);
  return [file, ...section.files].map((one) => pageAt(one, group));
};

/** @type {(folder: string) => string[]} */
const readmesBelow = (folder) => {
  const entries = readdirSync(join(ROOT, folder), { withFileTypes: true });
  const subfolders = entries.filter((entry) => entry.isDirectory() && !/^(\.|node_modules$|dist$)/.test(entry.name));
  return [
    ...entries.filter(({ name }) => name === "README.md").map(({ name }) => `${folder}/${name}`),
    ...subfolders.flatMap(({ name }) => readmesBelow(`${folder}/${name}`)),
  ];
};

const READMES = ["examples", "packages", "apps"].flatMap(readmesBelow);

/** @type {(pattern: RegExp, group?: string) => SitePage[]} */
const readmesLike = (pattern, group) => READMES.filter((file) => pattern.test(file)).map((file) => pageAt(file, group));

/**
 * All pages of the site except its front page and the API reference, in the order of the navigation. A page that
 * several lists name keeps its first place.
 *
 * @type {readonly SitePage[]}
 */
export const SITE_PAGES = [
  { ...pageAt("README.md", "Start"), title: "What is Concordat?" },
  ...sectionsOf("docs/README.md").flatMap(({ heading, files }) =>
    files.filter((file) => file.startsWith("docs/")).map((file) => pageAt(file, heading)),
  ),
  ...readmesLike(/^examples\//, "Examples"),
  ...readmesLike(/^(packages|apps)\/[^/]+\/README\.md$/, "Packages"),
  ...listedIn("spec/README.md", "Contents", "Specifications"),
  ...listedIn("packages/replica/src/README.md", "Design notes", "Design notes"),
  // Readers reach the other folders' notes through links and the search.
  ...readmesLike(/^packages\/[^/]+\/src\//),
  ...["docs/README.md", "CHANGELOG.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "SECURITY.md"].map((file) =>
    pageAt(file, "Project"),
  ),
].filter((page, index, pages) => pages.findIndex(({ path }) => path === page.path) === index);
