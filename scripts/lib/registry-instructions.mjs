// Until a package is published, its pages say how to install it from a clone. The release replaces those instructions.

/** @typedef {import("./markdown-pages.mjs").Page} Page */

/** Builds a pattern in which each space also matches a line break, so that a page can be wrapped anywhere. */
const wrappable = (/** @type {RegExp} */ { source, flags }) => new RegExp(source.replaceAll(" ", "\\s+"), flags);

/** @type {[RegExp, string][]} */
const REPLACEMENTS = [
  [
    wrappable(/Concordat is not on npm yet, and the (versions before \S+) will not be published/g),
    "The $1 were not published",
  ],
  // A remark on the unpublished package reaches to the end of its paragraph.
  [wrappable(/\s+(?:Concordat is|This package is|They are) not on npm yet\b.*?(?=\n\n|\n?$)/gs), ""],
  [/npx --yes file:\S*create-concordat-[\d.]+\.tgz (\S+) --concordat \S+\.tgz/g, "npm create concordat $1"],
  [/[\w/]*tarballs\/concordat-[\d.]+\.tgz/g, "concordat"],
  [/^npm run pack -- /gm, "npm install "],
];

const UNPUBLISHED_REMARK = wrappable(/not (?:yet )?(?:\w+ )?(?:on|to) npm|on npm yet/gi);
const UNPUBLISHED_COMMAND = wrappable(/npm run pack\b|tarballs\/|concordat-[\d.]+\.tgz/g);

/** These pages describe the repository or its past, so they may name the commands that pack a clone. */
const CONTRIBUTORS_PAGE = /^(?:ARCHITECTURE|docs\/testing)\.md$|CHANGELOG\.md$/;

/**
 * Returns a page as it reads once the packages are published. Rewriting the result again changes nothing.
 *
 * @param {Page} page
 * @param {string | undefined} cloneUrl the address of the repository, if the packages name one.
 * @returns {Page}
 */
export const rewriteForRegistry = ({ path, text }, cloneUrl) => ({
  path,
  text: REPLACEMENTS.reduce(
    (result, [pattern, replacement]) => result.replace(pattern, replacement),
    path === "README.md" ? rewriteReadme(text, cloneUrl) : text,
  ),
});

/** @type {(text: string, cloneUrl: string | undefined) => string} */
const rewriteReadme = (text, cloneUrl) => {
  const shell = (/** @type {string[]} */ ...commands) => ["```sh", ...commands, "```"].join("\n");
  const cloneCommands = cloneUrl === undefined ? [] : [`git clone ${cloneUrl} concordat`, "cd concordat"];
  return text
    .replace(wrappable(/In a clone, this command runs (.*?):\n\n```sh\nnpm run shop\n```/s), (_, subject) =>
      [`These commands run ${subject}:`, shell("npm create concordat my-chain", "cd my-chain", "npm run dev")].join(
        "\n\n",
      ),
    )
    .replace(wrappable(/Concordat is not on npm yet\b[^#]*?```sh\nnpm run pack:concordat\n```/), () =>
      ["Install the package in your project:", shell("npm install concordat")].join("\n\n"),
    )
    .replace(/^```sh\n(?:git clone .*\ncd concordat\n)?(?=npm start$)/m, () =>
      ["```sh", ...cloneCommands, ""].join("\n"),
    );
};

/**
 * Returns one sentence for each passage that still treats a package as unpublished.
 *
 * @type {(page: Page) => string[]}
 */
export const findUnpublishedInstructions = ({ path, text }) =>
  [UNPUBLISHED_REMARK, ...(CONTRIBUTORS_PAGE.test(path) ? [] : [UNPUBLISHED_COMMAND])]
    .flatMap((pattern) => text.match(pattern) ?? [])
    .map((passage) => `${path} would still say "${passage.replace(/\s+/g, " ")}" after the release.`);
