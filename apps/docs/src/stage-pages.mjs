import { cpSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, posix, relative, resolve, sep } from "node:path";
import { ROOT, SITE_PAGES } from "./site-pages.mjs";

const ROUTES_BY_PATH = new Map(SITE_PAGES.map(({ path, route }) => [path, route]));

/**
 * Matches a relative link or image. Also matches fenced blocks and inline code, so that their content can be left
 * unchanged.
 */
const CODE_OR_LINK = /^```.*?^```|(!?)\[((?:[^\]`]|`[^`]*`)*)\]\((?!https?:|#)([^)#\s]+)(#[^)]*)?\)|`[^`]*`/gms;

/**
 * Copies the repository's Markdown files into `folder`, and rewrites their links for the site. The original files need
 * no front matter, and stay readable in the repository.
 *
 * @param {string | undefined} sourceUrl the address under which the repository's files can be viewed. Without it, a link
 * to a source file becomes plain text.
 */
export const stagePages = (folder, sourceUrl) => {
  for (const { path, route } of SITE_PAGES) {
    const text = readFileSync(path, "utf8").replace(CODE_OR_LINK, (match, image, label, link, anchor = "") => {
      if (link === undefined) return match;
      const target = targetOf(resolve(dirname(path), link), folder);
      if (target === undefined)
        return sourceUrl ? `[${label}](${sourceUrl}/${inRepository(resolve(dirname(path), link))})` : label;
      const address = target.startsWith("/") ? target : `./${posix.relative(posix.dirname(route), target)}`;
      return `${image}[${label}](${address}${anchor})`;
    });
    mkdirSync(dirname(join(folder, route)), { recursive: true });
    writeFileSync(join(folder, route), text);
  }
};

/**
 * Returns the route of a linked page. If the link points to an image or a data file in the manual, copies the file and
 * returns its absolute URL.
 */
const targetOf = (path, folder) => {
  const route = ROUTES_BY_PATH.get(path) ?? ROUTES_BY_PATH.get(join(path, "README.md"));
  if (route !== undefined) return route;
  if (!existsSync(path)) throw new Error(`A page links to ${inRepository(path)}, which does not exist.`);
  if (!statSync(path).isFile() || !/\.(png|svg)$|^docs\/.*\.json$/.test(inRepository(path))) return undefined;
  cpSync(path, join(folder, "public/files", inRepository(path)));
  return `/files/${inRepository(path)}`;
};

const inRepository = (path) => relative(ROOT, path).replaceAll(sep, "/");
