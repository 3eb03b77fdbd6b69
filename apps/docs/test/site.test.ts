import { execFile } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { inflateSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";

const PACKAGE = fileURLToPath(new URL("..", import.meta.url));

let site = "";

beforeAll(async () => {
  site = await mkdtemp(join(tmpdir(), "concordat-site-"));
  const args = ["node_modules/typedoc/bin/typedoc", "--out", site];
  await promisify(execFile)(process.execPath, args, { cwd: PACKAGE });
});

afterAll(() => rm(site, { recursive: true, force: true }));

it("every link and image in the site leads to an existing file and anchor", () => {
  const names = readdirSync(site, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".html"));
  const pages = new Map(names.map((name) => [join(site, name), readFileSync(join(site, name), "utf8")]));
  const broken = [...pages].flatMap(([path, html]) =>
    [...html.matchAll(/<(?:a|img)\b[^>]*? (?:href|src)="(?!https?:)([^"]+)"/g)]
      .map(([, link = ""]) => new URL(link, pathToFileURL(path)))
      .filter((url) => {
        const target = fileURLToPath(url);
        const anchor = decodeURIComponent(url.hash.slice(1));
        return !existsSync(target) || (anchor !== "" && pages.get(target)?.includes(` id="${anchor}"`) === false);
      })
      .map((url) => `${path} -> ${url.pathname}${url.hash}`.replaceAll(site, "")),
  );
  expect(pages.size).toBeGreaterThan(200);
  expect([...new Set(broken)]).toEqual([]);
});

it("the search index covers the API and the text of the manual", () => {
  const [, data = ""] = /"(.*)"/.exec(readFileSync(join(site, "assets/search.js"), "utf8")) ?? [];
  const { rows, index } = JSON.parse(inflateSync(Buffer.from(data, "base64")).toString());
  expect(rows.map(({ name }: { name: string }) => name)).toEqual(expect.arrayContaining(["openReplica", "Conflicts"]));
  expect(index.invertedIndex.map(([term]: [string]) => term)).toContain("kubernetes");
});
