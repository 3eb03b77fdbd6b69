import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { createProject } from "./create-project.js";

const template = {
  version: "1.2.3",
  files: { "package.json": '{ "dependencies": { "hono": "4.0.0" } }', "till/app.tsx": "till" },
};

let folder = "";
const read = (path: string): string => readFileSync(join(folder, path), "utf8");

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "concordat-create-"));
  return () => rmSync(folder, { recursive: true });
});

it("names the project after its directory, and depends on the starter's version of concordat", () => {
  createProject(template, join(folder, "Tea & Co"));
  expect(read("Tea & Co/till/app.tsx")).toBe("till");
  expect(JSON.parse(read("Tea & Co/package.json"))).toEqual({
    name: "tea-co",
    dependencies: { concordat: "^1.2.3", hono: "4.0.0" },
  });
});

it("copies a tarball into the project", () => {
  writeFileSync(join(folder, "local.tgz"), "packed");
  createProject(template, join(folder, "chain"), join(folder, "local.tgz"));
  expect(JSON.parse(read("chain/package.json")).dependencies.concordat).toBe("file:vendor/local.tgz");
  expect(read("chain/vendor/local.tgz")).toBe("packed");
});

it("writes nothing if the directory is in use, or if the tarball is missing", () => {
  writeFileSync(join(folder, "notes"), "");
  for (const path of [folder, join(folder, "notes")]) expect(() => createProject(template, path)).toThrow("exists");
  expect(() => createProject(template, join(folder, "chain"), "missing.tgz")).toThrow("missing.tgz");
  expect(readdirSync(folder)).toEqual(["notes"]);
});

it("removes its files after a failure, and leaves a Git repository alone", () => {
  mkdirSync(join(folder, ".git"));
  expect(() => createProject({ ...template, files: { a: "", "a/b": "" } }, folder)).toThrow(/mkdir/);
  expect(readdirSync(folder)).toEqual([".git"]);
});
