import { readdirSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { expect, it } from "vitest";

interface Manifest {
  readonly version: string;
  readonly exports: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const root = new URL("../../../", import.meta.url);
const read = (path: string): Manifest => JSON.parse(readFileSync(new URL(path, root), "utf8"));
const installed = read("package.json");
const bundle = read("packages/concordat/package.json");

it("the root package.json has the same entry points and version as the bundle", () => {
  const inRoot = JSON.parse(JSON.stringify(bundle.exports).replaceAll("./dist/", "./packages/concordat/dist/"));
  expect(installed.exports).toEqual(inRoot);
  expect(installed.version).toBe(bundle.version);
});

it("the root package.json depends on exactly the packages that are not bundled", () => {
  const left = new Set<string>();
  const dist = new URL("packages/concordat/dist/", root);
  for (const file of readdirSync(dist).filter((name) => /\.c?js$/.test(name)))
    for (const [, statement, call, name = statement ?? call ?? ""] of readFileSync(
      new URL(file, dist),
      "utf8",
    ).matchAll(/^\s*(?:import|export)\b[^"'\n]*?"([^."\n][^"\n]*)"|\b(?:import|require)\("([^."\n][^"\n]*)"\)/gm))
      if (name !== "" && !isBuiltin(name)) left.add(/^(@[^/]+\/)?[^/]+/.exec(name)?.[0] ?? name);
  // Ignore pg-native, which pg loads only if the application asks for it.
  expect([...left].filter((name) => name !== "pg-native")).toEqual(Object.keys(installed.dependencies ?? {}));
});

it("the root package.json lists every bundled package, so that an installation from a git URL can build", () => {
  const inRoot = { ...installed.dependencies, ...installed.devDependencies };
  const bundled = new Set(Object.keys(bundle.dependencies ?? {}));
  const dependenciesOf = (name: string): [string, string][] =>
    Object.entries(read(`packages/${name.replace("@concordat/", "")}/package.json`).dependencies ?? {});
  for (const name of bundled)
    for (const [dependency] of dependenciesOf(name)) if (dependency.startsWith("@concordat/")) bundled.add(dependency);
  const needed = [...bundled].flatMap(dependenciesOf);
  const npm = needed.filter(([name]) => !name.startsWith("@concordat/"));
  expect(npm.filter(([name, version]) => inRoot[name] !== version)).toEqual([]);
});
