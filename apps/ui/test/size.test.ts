import { readdirSync, readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";

const built = new URL("../dist/static/ui/", import.meta.url);

const files = readdirSync(built, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map(({ parentPath, name }) => ({ name, bytes: readFileSync(`${parentPath}/${name}`) }));

const NOTICES = "third-party-notices.md";

const sources = readdirSync(new URL("../src/", import.meta.url), { recursive: true, encoding: "utf8" })
  .filter((name) => /\.tsx?$/.test(name) && !name.includes(".test."))
  .map((name) => readFileSync(new URL(`../src/${name}`, import.meta.url), "utf8"));

/** The size budget, so that the web UI loads quickly over a slow connection. */
const COMPRESSED_BYTES_MAX = 200_000;

it("keeps the compressed bundle within its size budget", () => {
  const compressed = files.reduce((sum, { bytes }) => sum + gzipSync(bytes).length, 0);
  expect(files.length).toBeGreaterThan(3);
  expect(compressed).toBeLessThan(COMPRESSED_BYTES_MAX);
});

it("loads no fonts, scripts or images from other servers", () => {
  for (const { name, bytes } of files.filter(({ name }) => name !== NOTICES)) {
    const places = bytes.toString("utf8").match(/https?:\/\/[^\s"'`)]+/g) ?? [];
    // XML namespaces look like URLs, but browsers do not load them.
    expect([name, places.filter((place) => !place.startsWith("http://www.w3.org/"))]).toEqual([name, []]);
  }
});

it("includes the full licence text of every bundled package", () => {
  const text = files.find(({ name }) => name === NOTICES)?.bytes.toString("utf8") ?? "";
  const imported = sources.flatMap((source) =>
    [...source.matchAll(/from "((?:@[\w-]+\/)?[\w-]+)/g)].map(([, name]) => name),
  );
  const packages = [...new Set(imported)].filter((name) => name !== undefined && !name.startsWith("@concordat/"));
  expect(packages.sort()).toEqual(["@fontsource-variable/inter", "diff", "lucide-preact", "preact", "uplot"]);
  for (const name of packages) {
    const licence = readFileSync(new URL(`../node_modules/${name}/LICENSE`, import.meta.url), "utf8");
    expect(text).toContain(licence.trim());
  }
});

it("has no inline script or style, which the content security policy forbids", () => {
  const page = files.find(({ name }) => name === "index.html")?.bytes.toString("utf8") ?? "";
  expect(page).not.toMatch(/<script(?![^>]*\ssrc=)[^>]*>|<style|\sstyle=|\son\w+=/);
  expect(page).toContain('<script type="module"');
});
