// Version 0.8.0 stores a full note for each imported entry. Later versions store short notes.
import { rm } from "node:fs/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { CLI } from "../testing/command.js";
import { ImportingNode } from "../testing/importing-node.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

let released: string;
beforeAll(async () => {
  released = await unpackProgram("d8bd058");
});
afterAll(() => rm(released, { recursive: true }));

const ROWS = 520;
const KEYED = ["--kind", "product", "--key", "sku"];

const fileWith = (edit: (at: number) => object = () => ({})): string =>
  Array.from({ length: ROWS }, (_, at) => {
    const attributes = { sku: `S${at}`, name: `Tea ${at}`, price: at, stock: 5, tags: ["hot drink"], ...edit(at) };
    return `${JSON.stringify({ attributes })}\n`;
  }).join("");

const start = () => ImportingNode.start("product.name unique", "product.stock merge=counter", "product.tags merge=set");

const switchTo = async ({ node }: ImportingNode, version: "old" | "new"): Promise<void> => {
  await node.stop();
  node.program = version === "old" ? commandLineOf(released) : CLI;
  await node.start();
};

/** Interrupts, resumes, repeats and undoes an import, and returns the entries after each step. */
const importWith = async (first: "old" | "new", then: "old" | "new"): Promise<unknown[]> => {
  const importing = await start();
  const states: unknown[] = [];
  if (first === "old") await switchTo(importing, first);
  const duplicate = fileWith((at) => (at === ROWS - 1 ? { name: "Tea 0" } : {}));
  expect((await importing.tryImport(duplicate, ...KEYED)).exitCode).not.toBe(0);
  expect(await importing.content()).toHaveLength(500);
  if (then !== first) await switchTo(importing, then);
  await importing.import(fileWith(), ...KEYED);
  for (const name of ["Tea 1", "Tea 501"]) await importing.node.json("entry", "delete", await importing.uuidOf(name));
  const edited = fileWith((at) => (at % 2 === 0 ? { price: 7, stock: 9, tags: ["cold drink"] } : {}));
  for (const step of [() => importing.import(edited, ...KEYED), () => importing.undo(), () => importing.undo()]) {
    await step();
    states.push(await importing.content());
  }
  return states;
};

it("an import has the same effect with full notes, short notes and a mix of both", { timeout: 180_000 }, async () => {
  const [old, ...others] = await Promise.all([
    importWith("old", "old"),
    importWith("new", "new"),
    importWith("old", "new"),
  ]);
  expect(old).toMatchObject([{ length: ROWS - 2 }, { length: ROWS - 2 }, []]);
  expect(others).toEqual([old, old]);
});

it("after a downgrade, 0.8.0 rejects an import or an undo that needs short notes", { timeout: 120_000 }, async () => {
  const importing = await start();
  await importing.import(fileWith(), ...KEYED);
  const before = await importing.content();
  await switchTo(importing, "old");
  const edited = fileWith(() => ({ stock: 9 }));
  await importing.refusal(edited, ...KEYED);
  expect((await importing.node.run("import", "--undo")).exitCode).not.toBe(0);
  expect(await importing.content()).toEqual(before);
  await importing.import("code,city\nS1,Oslo\n", "--kind", "shop", "--key", "code");
  await importing.undo();
  await switchTo(importing, "new");
  await importing.undo();
  expect(await importing.content()).toEqual([]);
});
