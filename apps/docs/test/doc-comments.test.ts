import { execFile } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { JSONOutput } from "typedoc";
import { afterAll, beforeAll, expect, it } from "vitest";

const run = promisify(execFile);
const PACKAGE = fileURLToPath(new URL("..", import.meta.url));
const ROOT = join(PACKAGE, "../..");

type Declaration = JSONOutput.DeclarationReflection;

/** The functions that almost every application calls. */
const NEED_AN_EXAMPLE = ["connect", "defineKinds", "defineMergeKind", "inspect", "lmdbStorage", "openReplica", "serve"];

let folder = "";
let exported: Declaration[] = [];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "concordat-api-"));
  const file = join(folder, "api.json");
  await run(process.execPath, ["node_modules/typedoc/bin/typedoc", "--json", file], { cwd: PACKAGE });
  const project: JSONOutput.ProjectReflection = JSON.parse(await readFile(file, "utf8"));
  // Skip TypeDoc references, which only duplicate an export under a second entry point or name.
  exported = (project.children ?? [])
    .flatMap(({ children = [] }) => children)
    .filter((one) => one.variant !== "reference");
});

afterAll(() => rm(folder, { recursive: true, force: true }));

/** TypeDoc attaches the comment of a function to its signatures. */
const commentsOf = ({ comment, signatures = [] }: Declaration): JSONOutput.Comment[] =>
  [comment, ...signatures.map((signature) => signature.comment)].filter((one) => one !== undefined);

const isDocumented = (declaration: Declaration): boolean =>
  commentsOf(declaration).some(({ summary }) => summary.length > 0);

const examplesOf = (declaration: Declaration): string[] =>
  commentsOf(declaration)
    .flatMap(({ blockTags = [] }) => blockTags.filter(({ tag }) => tag === "@example"))
    .map(({ content }) => content.map(({ text }) => text).join(""))
    .flatMap((text) => [...text.matchAll(/```(?:ts|js)\n(.*?)```/gs)].map(([, code = ""]) => code));

const membersOf = ({ name, children = [] }: Declaration): Declaration[] =>
  children
    .filter(({ inheritedFrom }) => !inheritedFrom)
    .map((member) => ({ ...member, name: `${name}.${member.name}` }));

it("every export of the package has a doc comment", () => {
  expect(exported.length).toBeGreaterThan(200);
  expect(exported.filter((one) => !isDocumented(one)).map(({ name }) => name)).toEqual([]);
});

it("every method of a replica, a transaction and a kind has a doc comment", () => {
  const interfaces = exported.filter(({ name }) => ["Replica", "Transaction", "KindWriter", "KindOf"].includes(name));
  const methods = interfaces.flatMap(membersOf).filter(({ signatures }) => signatures !== undefined);
  expect(methods.length).toBeGreaterThan(50);
  expect(methods.filter((one) => !isDocumented(one)).map(({ name }) => name)).toEqual([]);
});

it("the most commonly used functions have an example", () => {
  const withExample = exported.filter((one) => examplesOf(one).length > 0).map(({ name }) => name);
  expect(NEED_AN_EXAMPLE.filter((name) => !withExample.includes(name))).toEqual([]);
});

it("every example compiles", async () => {
  await mkdir(join(folder, "node_modules"));
  await symlink(ROOT, join(folder, "node_modules/concordat"));
  const examples = [...exported, ...exported.flatMap(membersOf)].flatMap((one) =>
    examplesOf(one).map((code, index) => ({ file: `${one.name}-${index}.mts`, code })),
  );
  for (const { file, code } of examples) await writeFile(join(folder, file), code);

  const options = "--noEmit --strict --skipLibCheck --module nodenext --target es2023 --types node".split(" ");
  const args = [
    join(ROOT, "node_modules/typescript/bin/tsc"),
    ...options,
    "--typeRoots",
    join(ROOT, "node_modules/@types"),
  ];
  const files = examples.map(({ file }) => file);
  const { stdout } = await run(process.execPath, [...args, ...files], { cwd: folder }).catch((error) => error);
  expect(files.length).toBeGreaterThan(NEED_AN_EXAMPLE.length);
  expect(stdout).toBe("");
});
