import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join, parse } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const KINDS = 40;

/** The rules that the generated attributes cycle through. */
const RULES = [
  '{ type: "string", required: true, unique: true }',
  '{ type: "string", required: true, ordered: true }',
  '{ merge: "counter" }',
  '{ type: "number", default: 1 }',
  '{ merge: "set", type: "string", index: true }',
  "REFERENCE",
  '{ merge: "map", type: "date" }',
  '{ type: "date", ordered: true }',
];

const attributeOf = (kind: number, at: number): string => {
  const rule = RULES[at % RULES.length] as string;
  return `a${at}: ${rule.replace("REFERENCE", `{ reference: "k${(kind + 1) % KINDS}", required: true }`)}`;
};

const kindOf = (kind: number): string =>
  `k${kind}: { ${Array.from({ length: 20 }, (_, at) => attributeOf(kind, at)).join(", ")} },`;

const programOf = (kind: number): string => `
export const use${kind} = async ({ kinds: { k${kind} } }: KindReplica<typeof kinds>, uuid: Uuid) => {
  await k${kind}.create({ a0: "", a1: "", a5: uuid, a8: "", a9: "", a13: uuid, a16: "", a17: "" });
  await k${kind}.modify(uuid, { a2: { increment: 1 }, a4: { add: ["x"] } });
  const { entries } = await k${kind}.query({ where: { a4: "x", a3: { gt: 1 } }, orderBy: "a1", include: { a5: true } });
  return entries.map(({ attributes, included }) => [attributes.a3.toFixed(), included.a5?.attributes.a7?.getTime()]);
};`;

/** Type-checks a program together with the library's sources, and returns the number of type instantiations. */
const countInstantiations = async (lines: readonly string[]): Promise<number> => {
  // The generated test program and the library sources must share a root directory. The system's temporary directory is
  // not used, because on Windows it can be on another drive.
  const folder = await mkdtemp(fileURLToPath(new URL("../../node_modules/concordat-kinds-", import.meta.url)));
  try {
    await writeFile(join(folder, "program.mts"), lines.join("\n"));
    const config = {
      extends: fileURLToPath(new URL("../../tsconfig.json", import.meta.url)),
      compilerOptions: {
        rootDir: parse(folder).root,
        typeRoots: [fileURLToPath(new URL("../../../../node_modules/@types", import.meta.url))],
      },
      include: ["program.mts"],
    };
    await writeFile(join(folder, "tsconfig.json"), JSON.stringify(config));
    const compiler = join(dirname(createRequire(import.meta.url).resolve("typescript/package.json")), "bin", "tsc");
    // With several threads, the count would depend on how the library's files are divided among them.
    const args = [compiler, "-p", folder, "--extendedDiagnostics", "--singleThreaded"];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    return Number(/Instantiations:\s*(\d+)/.exec(stdout)?.[1]);
  } finally {
    await rm(folder, { recursive: true });
  }
};

test("type-checking queries on 40 kinds with 20 attributes each requires few type instantiations", async () => {
  const index = JSON.stringify(fileURLToPath(new URL("../index.js", import.meta.url)));
  const numbers = Array.from({ length: KINDS }, (_, kind) => kind);
  const library = await countInstantiations([`import ${index};`]);
  const total = await countInstantiations([
    `import { defineKinds, type KindReplica, type Uuid } from ${index};`,
    `export const kinds = defineKinds({ ${numbers.map(kindOf).join("\n")} });`,
    ...numbers.map(programOf),
  ]);
  // An application sees only the library's declarations, so the cost of its sources does not count. An editor checks
  // the rest within half a second.
  expect(total - library).toBeLessThan(172_000);
});
