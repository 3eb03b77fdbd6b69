import { existsSync, readFileSync } from "node:fs";
import { access, readFile } from "node:fs/promises";
import { brotliDecompressSync } from "node:zlib";
import { allCommands, commandTree, createProgram, ERRORS_WITH_PAGE, FINDINGS } from "@concordat/cli/testing";
import { knownKeys } from "@concordat/config";
import { describe, expect, it } from "vitest";
import { EXPLANATIONS } from "../../src/reference/explanations.js";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

const docs = new URL("../../../../docs/", import.meta.url);
const files = REPOSITORY_FILES.filter((file) => /^docs\/.*\.md$/.test(file)).map((file) => file.slice("docs/".length));
/** The pages outside docs/, with paths relative to docs/. */
const otherPages = [
  ...["README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"],
  ...REPOSITORY_FILES.filter((file) => /^spec\/.*\.md$|\/README\.md$/.test(file) && !file.startsWith("docs/")),
].map((file) => `../${file}`);
const pages = await Promise.all(
  [...files, ...otherPages].map(async (name) => ({ name, text: await readFile(new URL(name, docs), "utf8") })),
);
const textOf = (name: string): string => pages.find((page) => page.name === name)?.text ?? "";

/** Returns the anchors of a page's headings, as GitHub derives them, and the page's explicit anchors. */
const anchorsIn = (text: string): string[] =>
  [...text.matchAll(/^#+ (.*)$/gm), ...text.matchAll(/<a id="(.+?)">/g)].map(
    ([, heading = ""]) =>
      `#${heading
        .toLowerCase()
        .replace(/[^\p{L}\p{N}\s_-]/gu, "")
        .replaceAll(" ", "-")}`,
  );

// generated-files.test.ts checks the generated parts: commands, routes, problems, codes and metrics.

it.each(["docs/", "spec/"])("the table of contents of %s lists every page", (folder) => {
  const contents = textOfFile(`${folder}README.md`);
  const names = REPOSITORY_FILES.filter((file) => file.startsWith(folder) && file.endsWith(".md")).map((file) =>
    file.slice(folder.length),
  );
  expect(names.filter((name) => name !== "README.md" && !contents.includes(`](${name})`))).toEqual([]);
});

it("the index of the examples lists every example", () => {
  const examples = new Set(REPOSITORY_FILES.flatMap((file) => /^examples\/([^/]+)\//.exec(file)?.[1] ?? []));
  expect([...examples].filter((name) => !textOf("../examples/README.md").includes(`](${name}`))).toEqual([]);
});

describe("errors/README.md", () => {
  const page = textOf("errors/README.md");
  const explained = Object.values(EXPLANATIONS).flatMap((codes) => Object.entries(codes));

  it("has exactly one explanation for each doctor finding and each error that links to a section", () => {
    const codes = [...Object.keys(FINDINGS), ...ERRORS_WITH_PAGE];
    expect(explained.map(([code]) => code).sort()).toEqual(codes.sort());
  });

  it("describes each finding with the same text as doctor", () => {
    expect(explained.filter(([code, { meaning }]) => code in FINDINGS && meaning !== undefined)).toEqual([]);
  });

  it.each(ERRORS_WITH_PAGE)("%s is listed in the code tables, and its remedy includes a command", (code) => {
    expect(new Map(explained).get(code)?.remedy).toContain("`concordat ");
    expect(page + textOf("reference/http-api.md")).toMatch(
      new RegExp(`^\\| \\[\`${code}\`\\]\\(.*#${code}\\) \\| `, "m"),
    );
  });
});

it("the configuration page lists every key in its table", () => {
  const tables: Readonly<Record<keyof typeof knownKeys, string>> = {
    top: "## Top-level keys",
    storage: "## [storage]",
    api: "## [api]",
    backup: "## [backup]",
    replication: "## [replication]",
    partner: '## [replication."repl://host:port"]',
    attribute: "## [attributes.name]",
  };
  const sections = textOf("reference/configuration.md").split(/\n(?=## )/);
  const isTable = new Set(["storage", "api", "replication", "attributes", "backup", "retention", "sync"]);
  for (const [kind, heading] of Object.entries(tables)) {
    const section = sections.find((one) => one.startsWith(`${heading}\n`)) ?? "";
    for (const key of knownKeys[kind as keyof typeof knownKeys]) {
      if (kind === "top" && isTable.has(key)) continue;
      expect(section, `${key} below ${heading}`).toContain(`| \`${key}\` |`);
    }
  }
});

/** Names from PostgreSQL, which occur in the docs but not in the code. */
const EXTERNAL_NAMES = [
  "hot_standby_feedback",
  "jsonb_strip_nulls",
  "maxFreeSpaceToLoad",
  "maxFreeSpaceToRetain",
  "max_standby_streaming_delay",
  "mdb_freelist_save",
  "mdb_ovpage_free",
  "mdb_page_alloc",
  "pg_stat_wal",
  "pg_statistic",
  "pg_stats",
  "pg_wal",
  "postgres_fdw",
  "wal_keep_size",
  "xact_start",
];

const findNames = (file: string): string[] => textOfFile(file).match(/\w+/g) ?? [];

const namesInCode = new Set([
  // The fixtures contain names that later versions have removed.
  ...REPOSITORY_FILES.filter((file) => /\.(tsx?|m?js|json)$/.test(file) && !/\/released\/\w+\//.test(file)).flatMap(
    findNames,
  ),
  // The code composes the names of the metrics, and generates their reference.
  ...findNames("docs/reference/metrics.md").filter((name) => name.startsWith("concordat_")),
]);

/** The names in the manual and the program of 2.0.0. The changelog names those that have been removed. */
const formerNames = new Set([
  ...findNames("apps/node/test/released/88e72a6/documented-names.json"),
  ...brotliDecompressSync(readFileSync(new URL("../released/88e72a6/program.br", import.meta.url)))
    .toString("latin1")
    .split(/\W+/),
]);

const npmScripts = new Set(
  ["package.json", ...REPOSITORY_FILES.filter((file) => file.endsWith("/package.json"))].flatMap((file) =>
    Object.keys(JSON.parse(textOfFile(file)).scripts ?? {}),
  ),
);

describe.each(pages)("$name", ({ name, text }) => {
  it("links only to existing pages and headings", async () => {
    const targets = [...text.matchAll(/\]\((?!https?:)([^)\s]+)/g)].map(([, target = ""]) => target);
    const missing = await Promise.all(
      targets.map(async (target) => {
        const url = new URL(target, new URL(name, docs));
        const anchors = url.hash === "" ? [] : anchorsIn(await readFile(url, "utf8").catch(() => ""));
        const isThere =
          url.hash === ""
            ? await access(url).then(
                () => true,
                () => false,
              )
            : anchors.includes(url.hash);
        return isThere ? undefined : target;
      }),
    );
    expect(missing.filter((target) => target !== undefined)).toEqual([]);
  });

  it("mentions only files that exist", () => {
    const root = new URL("../", docs);
    const paths = [...text.matchAll(/`((?:packages|apps|docs|examples|packaging|scripts|spec)\/[\w./-]+)`/g)].map(
      ([, path = ""]) => path,
    );
    expect(paths.filter((path) => !existsSync(new URL(path, root)))).toEqual([]);
    const sources = [...text.matchAll(/`([a-z][a-z\d./-]*\.tsx?)`/g)].map(([, end = ""]) => end);
    expect(sources.filter((end) => !REPOSITORY_FILES.some((file) => `/${file}`.endsWith(`/${end}`)))).toEqual([]);
  });

  it("mentions only npm scripts that exist", () => {
    const scripts = [...text.matchAll(/\bp?npm run\s+([a-z][\w:-]*)/g)].map(([, script = ""]) => script);
    expect(scripts.filter((script) => !npmScripts.has(script))).toEqual([]);
  });

  it("uses the current version in tarball names", () => {
    const { version } = JSON.parse(textOfFile("package.json"));
    const named = [...text.matchAll(/concordat-([\d.]+)\.tgz/g)].map(([, one]) => one);
    expect(named.filter((one) => one !== version)).toEqual([]);
  });

  it("mentions only functions, options, fields and keys that exist in the code", () => {
    // The notes of a release name what that release has removed.
    const [current = ""] = name === "../CHANGELOG.md" ? text.split(/^## 2\.0\.0 /m) : [text];
    const names = [...current.matchAll(/`(?:\w+\.)?([a-z]+[A-Z_]\w+)[`(]/g)].map(([, one = ""]) => one);
    const isKnown = (one: string): boolean =>
      namesInCode.has(one) || EXTERNAL_NAMES.includes(one) || (name === "../CHANGELOG.md" && formerNames.has(one));
    expect(names.filter((one) => !isKnown(one))).toEqual([]);
  });

  it("mentions only commands and options that exist", async () => {
    const commands = allCommands(commandTree(await createProgram({ uiDirectory: "" })));
    for (const [, line = ""] of text.matchAll(/(?:^|[`$(]| {4})concordat ((?:[a-z][\w-]*|-)[^\n`#|)]*)/gm)) {
      const words = line.trim().split(/\s+/);
      // Skip the string that a node signs during a certificate renewal, which only looks like a command.
      if (line.startsWith("successor v1")) continue;
      const node = commands
        .filter(({ path }) => path.every((name, at) => words[at] === name))
        .sort((one, other) => other.path.length - one.path.length)[0];
      const isCommand = node?.path.length !== 0 || words[0]?.startsWith("-");
      expect(isCommand, `there is no concordat ${line}`).toBe(true);
      const options = words.filter((word) => /^--?[a-z]/.test(word)).map((word) => word.replace(/[=,.;:].*$/, ""));
      const known = node?.options.flatMap(({ names }) => names) ?? [];
      expect(
        options.filter((option) => !known.includes(option)),
        `concordat ${line}`,
      ).toEqual([]);
    }
  });
});
