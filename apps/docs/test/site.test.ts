import { execFile } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import MiniSearch from "minisearch";
import { beforeAll, describe, expect, it } from "vitest";

const PACKAGE = fileURLToPath(new URL("..", import.meta.url));
const SITE = join(PACKAGE, "dist/site");

/** The build takes two minutes of CPU time, while other tests are running. */
const BUILD_TIMEOUT_MS = 900_000;

let files: string[] = [];
const read = (file: string): string => readFileSync(join(SITE, file), "utf8");

beforeAll(async () => {
  // Override NODE_ENV, because the value that Vitest sets would produce a development build.
  const env = { ...process.env, NODE_ENV: "production" };
  await promisify(execFile)(process.execPath, ["src/build-site.mjs"], { cwd: PACKAGE, env });
  files = readdirSync(SITE, { recursive: true, encoding: "utf8" }).map((file) => file.replaceAll("\\", "/"));
}, BUILD_TIMEOUT_MS);

it("every link and image on the documentation site points to an existing file and anchor", () => {
  const pages = new Map(files.filter((file) => file.endsWith(".html")).map((file) => [`/${file}`, read(file)]));
  const broken = [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<(?:a|img)\b[^>]*? (?:href|src)="(?!https?:)([^"]+)"/g)]
      .map(([, link = ""]) => new URL(link, `http://localhost${page}`))
      .filter(({ pathname, hash }) => {
        const target = pathname.replace(/\/$/, "/index.html");
        const anchor = decodeURIComponent(hash.slice(1));
        const lacksAnchor = anchor !== "" && pages.get(target)?.includes(` id="${anchor}"`) === false;
        return !existsSync(join(SITE, target)) || lacksAnchor;
      })
      .map(({ pathname, hash }) => `${page} -> ${pathname}${hash}`),
  );
  expect(pages.size).toBeGreaterThan(100);
  expect([...new Set(broken)]).toEqual([]);
});

it("the documentation site loads no external resources", () => {
  const external =
    /<(?:script|link|img|iframe)\b[^>]*? (?:href|src)="(?:https?:)?\/\/|(?:@import|url\()\s*["']?https?:/;
  expect(files.filter((file) => /\.(html|css)$/.test(file) && external.test(read(file)))).toEqual([]);
});

it("every card on the front page is a link, and ends with a whole sentence", () => {
  const cards = [...read("index.html").matchAll(/<(\w+) class="[^"]*\bVPFeature".*?<p class="details"[^>]*>([^<]*)/g)];
  expect(cards.map(([, tag, details]) => [tag, details?.at(-1)])).toEqual(Array(6).fill(["a", "."]));
});

it("the front page shows the README's example", () => {
  expect(read("index.html")).toMatch(/class="language-js.*openReplica/s);
});

it("the navigation lists the specifications, the design notes and the starter's operating guide", () => {
  for (const page of ["spec/protocol.html", "packages/replica/src/purge/", "examples/starter/deploy/"])
    expect(read("contents.html")).toMatch(new RegExp(`<a class="VPLink[^>]* href="/${page}"`));
});

it("diagrams are rendered", () => {
  for (const page of ["ARCHITECTURE.html", "getting-started/concepts.html"])
    expect(read(page)).toMatch(/<div class="diagram"><svg/);
});

describe("the API reference", () => {
  const pageAt = (route: string): string => readFileSync(join(PACKAGE, "dist/pages/api/concordat", route), "utf8");
  const groupsIn = (page: string): string[] => page.match(/(?<=^## ).*/gm) ?? [];

  it("lists application-facing functions first, and omits internal exports", () => {
    const page = pageAt("index.md");
    expect(groupsIn(page)[0]).toBe("Start here");
    expect(/^function .*/m.exec(page)?.[0]).toMatch(/^function openReplica</);
    expect(page).not.toMatch(/notesIn|storedChange/);
  });

  it("assigns every member of Replica to a group defined in reference-groups.mjs", () => {
    const groups = groupsIn(pageAt("interfaces/Replica.md"));
    expect(groups).toContain("Writing");
    expect(groups.filter((group) => /^(Methods|Properties)$/.test(group))).toEqual([]);
  });
});

describe("the search", () => {
  let search: (phrase: string) => string[];

  beforeAll(async () => {
    const options = await import(pathToFileURL(join(PACKAGE, "src/search-options.mjs")).href);
    const chunk = files.find((file) => /@localSearchIndexroot.*\.js$/.test(file)) ?? "";
    const { default: json } = await import(`data:text/javascript,${encodeURIComponent(read(chunk))}`);
    const index = MiniSearch.loadJSON(json, { fields: ["title", "titles", "text"], ...options.INDEX_OPTIONS });
    search = (phrase) => index.search(phrase, options.SEARCH_OPTIONS).map(({ id }) => id.replace(/\.html.*/, ""));
  });

  const TASKS = [
    ["undo an import", "import-and-export"],
    ["restore a backup", "backups"],
    ["renew a certificate", "administration"],
    ["add a node behind NAT", "deployment"],
    ["sum by month", "queries"],
    ["resolve a conflict", "conflicts"],
    ["rename an attribute", "schema-changes"],
    ["who deleted an entry", "recover-from-a-mistake"],
    ["prometheus alerts", "monitoring"],
    ["give a shop only its own orders", "partial-replication"],
  ] as const;

  it("ranks the relevant guide in the top three results for at least 90% of the sample searches", () => {
    const missed = TASKS.filter(
      ([phrase, guide]) =>
        !search(phrase)
          .slice(0, 3)
          .some((page) => page.endsWith(`/${guide}`)),
    );
    expect(missed.length, JSON.stringify(missed)).toBeLessThanOrEqual(1);
  });

  it("includes the API reference in the search index", () => {
    expect(search("waitUntilSent")).toContain("/api/concordat/interfaces/Replica");
  });
});
