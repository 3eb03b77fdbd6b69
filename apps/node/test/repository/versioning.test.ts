// Runs the release's versioning steps in a small copy of the repository, in which every package has version 0.10.0.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

const CHANGESETS = createRequire(import.meta.url).resolve("@changesets/cli/bin.js");
const MANIFEST = /^(apps|examples|packages)\/[^/]+\/package\.json$/;
const TOOLS = [
  ".changeset/changelog.cjs",
  ".changeset/config.json",
  "pnpm-workspace.yaml",
  ...REPOSITORY_FILES.filter((file) => file.startsWith("scripts/")),
];
const SOURCE = "packages/storage/src";

const clone = mkdtempSync(join(tmpdir(), "concordat-versioning-"));
const manifests = ["package.json", ...REPOSITORY_FILES.filter((file) => MANIFEST.test(file))];
const published = manifests.filter((file) => !JSON.parse(textOfFile(file)).private);

const read = (file: string): string => readFileSync(join(clone, file), "utf8");
const write = (file: string, text: string): void => {
  mkdirSync(dirname(join(clone, file)), { recursive: true });
  writeFileSync(join(clone, file), text);
};
const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd: clone, encoding: "utf8", stdio: "pipe" });

const commit = (): void => {
  run("git", "add", "--all");
  run("git", "-c", "user.name=Test", "-c", "user.email=test@localhost", "commit", "--quiet", "--message", "Change");
};

/** Calls a function from the copy's `scripts/lib`, and returns its result. */
const callScript = (module: string, call: string): unknown => {
  const code = `console.log(JSON.stringify((await import("./scripts/lib/${module}.mjs")).${call} ?? null))`;
  return JSON.parse(run(process.execPath, "--input-type=module", "--eval", code));
};

const addChangeset = (bump: string, names: readonly string[] = ["@concordat/storage"]): void =>
  write(
    ".changeset/change.md",
    `---\n${names.map((name) => `"${name}": ${bump}\n`).join("")}---\n\nA ${bump} change.\n`,
  );

const applyChangesets = (): void => {
  callScript("versions", "addBundleToChangesets()");
  callScript("versions", "addDependentsChangeset()");
  run(process.execPath, CHANGESETS, "version");
  callScript("versions", "copyBundleVersion()");
};

const readVersion = (manifest: string): string => JSON.parse(read(manifest)).version;

beforeAll(() => {
  for (const file of TOOLS) write(file, textOfFile(file));
  for (const file of manifests) write(file, textOfFile(file).replace(/"version": ".*"/, '"version": "0.10.0"'));
  write("CHANGELOG.md", "# Changelog\n\n## Unreleased\n\nThe notes.\n");
  write("docs/installation.md", "npm install concordat-0.10.0.tgz");
  write(`${SOURCE}/internal.ts`, 'export {\n  shared,\n} from "./folder/index.js";\n');
  write(`${SOURCE}/folder/index.ts`, 'export * from "./shared.js";\n');
  write(`${SOURCE}/folder/shared.ts`, "export const shared = 1;\n");
  run("git", "init", "--quiet", "--initial-branch=main");
  commit();
  run("git", "tag", "concordat@0.10.0");
});
beforeEach(() => {
  run("git", "add", "--all");
  run("git", "reset", "--quiet", "--hard", "concordat@0.10.0");
});
afterAll(() => rmSync(clone, { recursive: true, force: true }));

it("releases 1.0.0 as the changelog's only entry, and then versions the packages independently", () => {
  const names = published.map((file) => JSON.parse(read(file)).name).filter((name) => name !== "concordat");
  addChangeset("major", names);
  applyChangesets();
  expect(published.filter((file) => readVersion(file) !== "1.0.0")).toEqual([]);
  expect(read("CHANGELOG.md")).toMatch(/^# Changelog\n\n## 1\.0\.0 \([\d-]{10}\)\n\nThe notes\.\n$/);
  expect(read("docs/installation.md")).toBe("npm install concordat-1.0.0.tgz");

  const readVersions = (): string[] =>
    ["storage", "storage-lmdb", "crdt"].map((folder) => readVersion(`packages/${folder}/package.json`));
  addChangeset("patch");
  applyChangesets();
  expect(readVersions()).toEqual(["1.0.1", "1.0.0", "1.0.0"]);

  // A minor version is outside the range of its dependents, so they get a minor version too.
  addChangeset("minor");
  applyChangesets();
  expect(readVersions()).toEqual(["1.1.0", "1.1.0", "1.0.0"]);
  expect(read("CHANGELOG.md").match(/(?<=^## )\S+/gm)).toEqual(["1.1.0", "1.0.1", "1.0.0"]);
});

it("gives no patch version to a package whose dependencies leave their ranges", () => {
  addChangeset("patch", ["@concordat/ui-server", "@concordat/config"]);
  write(".changeset/feature.md", '---\n"@concordat/replica": minor\n---\n\nA feature.\n');
  applyChangesets();
  const patched = published.filter((file) => readVersion(file) === "0.10.1");
  expect(patched).toEqual(["packages/config/package.json"]);
  expect(readVersion("packages/ui-server/package.json")).toBe("0.11.0");
});

describe("a change to /internal", () => {
  const findFaults = (tag = "concordat@0.10.0"): unknown =>
    callScript("internal-changes", `findUnversionedInternals("${tag}")`);

  it.each(["internal.ts", "portable-internal.ts", "folder/shared.ts"])("in %s needs a minor version", (file) => {
    write(`${SOURCE}/${file}`, "export const changed = 2;\n");
    addChangeset("patch");
    commit();
    expect(findFaults()).toEqual([expect.stringContaining(`${SOURCE}/${file}`)]);
    addChangeset("minor");
    expect(findFaults()).toEqual([]);
  });

  it("stops the release before it changes anything", () => {
    rmSync(join(clone, SOURCE, "internal.ts"));
    commit();
    const args = ["scripts/release.mjs", "--built", "--no-publish"];
    const { status, stderr } = spawnSync(process.execPath, args, { cwd: clone, encoding: "utf8" });
    expect([status, stderr]).toEqual([1, expect.stringContaining(`${SOURCE}/internal.ts`)]);
  });

  it("is not reported for another file, or before the first release", () => {
    write(`${SOURCE}/folder/private.ts`, "export const changed = 2;\n");
    commit();
    expect(findFaults()).toEqual([]);
    expect(findFaults("concordat@0.0.0")).toEqual([]);
  });
});
