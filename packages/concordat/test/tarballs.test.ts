import { readFileSync } from "node:fs";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { satisfies, subset } from "semver";
import { describe, expect, it } from "vitest";
import { publishedPackages } from "./testing/published-package.js";

const packages = publishedPackages();

it("packs every package that is not private", () => {
  expect(packages.map(({ name }) => name).sort()).toEqual(
    expect.arrayContaining(["@concordat/crdt", "@concordat/node"]),
  );
  expect(packages.length).toBeGreaterThan(7);
});

it("the manifest of concordat has keywords, and nothing that only a clone needs", () => {
  const { manifest } = packages.find(({ name }) => name === "concordat") ?? {};
  expect(manifest).toMatchObject({ keywords: expect.arrayContaining(["database", "crdt"]) });
  for (const field of ["scripts", "devDependencies"]) expect(manifest).not.toHaveProperty(field);
});

describe.each(packages)("$name", ({ manifest, files, tarball }) => {
  it("the package manifest has the required metadata and consistent dependencies", () => {
    expect(manifest).toMatchObject({
      license: "MIT",
      type: "module",
      description: expect.stringMatching(/\.$/),
    });
    expect(Object.keys(manifest.exports ?? manifest.bin ?? {})).not.toEqual([]);
    const { node } = manifest.engines ?? {};
    expect(satisfies(process.version, node ?? "")).toBe(true);
    for (const [name, range] of Object.entries(manifest.dependencies ?? {})) {
      // Concordat packages use ranges, so that they can share one copy of a dependency. Other packages are pinned to
      // the versions that were tested.
      const format = name.startsWith("@concordat/") ? /^~\d+\.\d+\.\d+$/ : /^\d+\.\d+\.\d+$/;
      expect([name, range]).toEqual([name, expect.stringMatching(format)]);
      // The package must not claim support for a Node.js version that a dependency excludes.
      const needed = enginesOf(manifest.name, name);
      expect(subset(node ?? "", needed), `${name} needs Node.js ${needed}, and this says ${node}`).toBe(true);
    }
  });

  it("the tarball contains the licence, the README and the build output, but no tests or declaration maps", () => {
    expect(files).toEqual(expect.arrayContaining(["LICENSE", "README.md", "package.json"]));
    expect(
      files.filter((path) => /\.test\.|^test\/|^src\/|^(?!examples\/).*tsconfig|\.turbo|\.d\.ts\.map$/.test(path)),
    ).toEqual([]);
  });

  it("the tarball passes publint", async () => {
    const { messages } = await publint({ pack: { tarball: arrayBuffer(tarball) }, strict: true });
    expect(messages.map((message) => formatMessage(message, manifest))).toEqual([]);
  });

  it("the tarball's types resolve correctly for ES modules", async () => {
    if (manifest.exports === undefined) return expect(files.filter((path) => path.endsWith(".d.ts"))).toEqual([]);
    const analysis = await checkPackage(createPackageFromTarballData(new Uint8Array(tarball)));
    expect(analysis.types).not.toBe(false);
    // The packages are ES modules only, so ignore problems with CommonJS resolution.
    const problems = ("problems" in analysis ? analysis.problems : []).filter(
      (problem) => !("resolutionKind" in problem && /^node10$|^node16-cjs$/.test(problem.resolutionKind)),
    );
    expect(problems).toEqual([]);
  });
});

/** Returns the Node.js versions that a dependency supports. */
const enginesOf = (owner: string, name: string): string => {
  const folders: Readonly<Record<string, string>> = { concordat: ".", "@concordat/node": "apps/node" };
  const directory = folders[owner] ?? `packages/${owner.replace("@concordat/", "")}`;
  const file = new URL(`../../../${directory}/node_modules/${name}/package.json`, import.meta.url);
  return JSON.parse(readFileSync(file, "utf8")).engines?.node ?? "*";
};

const arrayBuffer = (bytes: Buffer): ArrayBuffer => new Uint8Array(bytes).buffer;
