import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The names that a user can write in a program or a script. Each list is sorted. */
export interface Names {
  /** An entry point and one of its exports, as in `concordat openReplica`. */
  readonly exports: readonly string[];
  /** A command, or a command with one of its flags, as in `token create --scope`. */
  readonly commands: readonly string[];
  /** A method and a path, as in `GET /v1/status`. */
  readonly routes: readonly string[];
  /**
   * The compound words in the product's code: methods, options, fields, keys, codes, events and metrics. A single word
   * such as `limit` has too many meanings to tell whether it has disappeared.
   */
  readonly words: readonly string[];
}

/** Reads the names of the checkout in `root`. The generated files must be up to date. */
export const readNames = (root: string): Names => ({
  exports: sorted(readExports(root)),
  commands: sorted(readCommands(root)),
  routes: sorted(readRoutes(root)),
  words: sorted([...readSources(root).flatMap(findWords).filter(isCompound), ...readMetrics(root)]),
});

/** The manual shows the flags of Node.js for the heap, which are not names of Concordat. */
const NODE_FLAG = /^max-old-space-size/;

/** Reads those names of the checkout in `root` that its manual shows. The reference lists all commands and routes. */
export const readDocumentedNames = (root: string): Names => {
  const names = readNames(root);
  const pages = readManual(root).map(({ path, text }) => ({ path, text, words: new Set(findWords(findCode(text))) }));
  const isExportShown = (line: string): boolean => {
    const [entryPoint = "", name = ""] = line.split(" ");
    return pages.some((page) => page.words.has(name) && isAbout(page, entryPoint));
  };
  return {
    ...names,
    exports: names.exports.filter(isExportShown),
    words: names.words.filter((word) => !NODE_FLAG.test(word) && pages.some(({ words }) => words.has(word))),
  };
};

/** Returns the documented names that are neither among the current names, nor in the code spans of `changelog`. */
export const findUnannouncedRemovals = (documented: Names, current: Names, changelog: string): string[] => {
  const code = findCode(changelog);
  const words = new Set(findWords(code));
  const pieces = new Set(code.split(/[\s"']+/));
  const findRemoved = (list: keyof Names): string[] => {
    const present = new Set(current[list]);
    return documented[list].filter((name) => !present.has(name));
  };

  // A line about an entry point or a command that is gone also covers its exports or its flags.
  const isExportAnnounced = (line: string): boolean => {
    const [entryPoint = "", name = ""] = line.split(" ");
    return (
      words.has(name) || (pieces.has(entryPoint) && !current.exports.some((one) => one.startsWith(`${entryPoint} `)))
    );
  };
  const isCommandAnnounced = (line: string): boolean => {
    const [command = "", flag = ""] = line.split(" --");
    return (current.commands.includes(command) ? [flag] : findWords(command)).every((word) => words.has(word));
  };
  return [
    ...findRemoved("exports").filter((line) => !isExportAnnounced(line)),
    ...findRemoved("commands").filter((line) => !isCommandAnnounced(line)),
    ...findRemoved("routes").filter((line) => !pieces.has(line.split(" ")[1] ?? "")),
    ...findRemoved("words").filter((word) => !words.has(word)),
  ];
};

interface Page {
  readonly path: string;
  readonly text: string;
}

const sorted = (names: readonly string[]): string[] => [...new Set(names)].sort();

const findWords = (text: string): string[] => text.match(/[A-Za-z]\w*(?:-[a-z\d]+)*/g) ?? [];

const isCompound = (word: string): boolean => /[a-z][A-Z]|[_-]/.test(word);

/** Returns the code blocks and the code spans of a Markdown text. */
const findCode = (text: string): string =>
  [...text.matchAll(/^ *(`{3,})[^\n]*\n([\s\S]*?)^ *\1|`([^`\n]+)`/gm)].map((match) => match[2] ?? match[3]).join("\n");

/** The manual describes the bundle, and a package's README describes that package. So does a page that names it. */
const isAbout = ({ path, text }: Page, entryPoint: string): boolean => {
  const folder = /^@concordat\/([^/]+)/.exec(entryPoint)?.[1];
  if (folder === undefined) return !path.startsWith("packages/");
  const namesPackage = new RegExp(`@concordat/${folder}(?![\\w-])`).test(text);
  return path === `packages/${folder}/README.md` || (/^(docs|spec)\//.test(path) && namesPackage);
};

const readText = (root: string, path: string): string => readFileSync(join(root, path), "utf8");

const listFiles = (root: string, folder: string): string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map(
    (path) => `${folder}/${path.replaceAll("\\", "/")}`,
  );

/** Returns the path of `name` in each package that has such a file or folder. */
const findInPackages = (root: string, name: string): string[] =>
  readdirSync(join(root, "packages"))
    .map((folder) => `packages/${folder}/${name}`)
    .filter((path) => existsSync(join(root, path)));

/** This page describes the benchmarks, and promises no names. */
const PERFORMANCE_PAGE = "docs/reference/performance.md";

const readManual = (root: string): Page[] =>
  [
    "README.md",
    ...listFiles(root, "docs").filter((path) => path.endsWith(".md") && path !== PERFORMANCE_PAGE),
    // The client protocol is part of the manual.
    "spec/client-protocol.md",
    ...findInPackages(root, "README.md"),
  ].map((path) => ({ path, text: readText(root, path) }));

/** Returns the product's source files without their comments. */
const readSources = (root: string): string[] =>
  findInPackages(root, "src")
    .flatMap((folder) => listFiles(root, folder))
    .filter((path) => /\.tsx?$/.test(path) && !/\.test\.|\/(testing|scenario)\//.test(path))
    .map((path) => readText(root, path).replace(/^\s*(\/\*[\s\S]*?\*\/|\/\/.*)/gm, ""));

const readExports = (root: string): string[] =>
  findInPackages(root, "exports.txt").flatMap((path) =>
    readText(root, path)
      .split("\n\n")
      .slice(1)
      .flatMap((section) => {
        const [entryPoint, ...lines] = section.trim().split("\n");
        return lines.map((line) => `${entryPoint} ${findWords(line)[0]}`);
      }),
  );

const readCommands = (root: string): string[] =>
  readText(root, "docs/reference/cli.md")
    .split(/^## concordat /m)
    .slice(1)
    .flatMap((section) => {
      const command = /^[a-z -]+/.exec(section)?.[0].trim() ?? "";
      return [command, ...[...section.matchAll(/^- `(?:-\w, )?(--[\w-]+)/gm)].map(([, flag]) => `${command} ${flag}`)];
    });

/** The code composes the names of the metrics, so they come from the generated reference. */
const readMetrics = (root: string): string[] =>
  readText(root, "docs/reference/metrics.md").match(/concordat_\w+/g) ?? [];

const readRoutes = (root: string): string[] => {
  const { paths }: { paths: Record<string, object> } = JSON.parse(readText(root, "docs/reference/openapi.json"));
  return Object.entries(paths).flatMap(([path, item]) =>
    Object.keys(item)
      .filter((key) => key !== "parameters")
      .map((method) => `${method.toUpperCase()} ${path}`),
  );
};
