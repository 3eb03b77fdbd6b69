// Version 0.8.0 stores a full note for each imported entry. Later versions store short notes.
import { expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { useReleasedNode } from "../testing/released-node.js";

const ROWS = 520;
const KEYED = ["--kind", "product", "--key", "sku"];

const fileWith = (edit: (at: number) => object = () => ({})): string =>
  Array.from({ length: ROWS }, (_, at) => {
    const attributes = { sku: `S${at}`, name: `Tea ${at}`, price: at, stock: 5, tags: ["hot drink"], ...edit(at) };
    return `${JSON.stringify({ attributes })}\n`;
  }).join("");

/** Starts a node that has imported the first 500 rows, as in the fixture. */
const startInterrupted = async (): Promise<ImportingNode> => {
  const rules = ["product.name unique", "product.stock merge=counter", "product.tags merge=set"];
  const importing = await ImportingNode.start(...rules);
  const firstBatch = fileWith().split("\n").slice(0, 500).join("\n");
  // The fixture's import also has another path than the later imports, so each of them needs its own undo.
  expect((await importing.importAs("interrupted", firstBatch, ...KEYED)).exitCode).toBe(0);
  return importing;
};

/** Completes, repeats and undoes an interrupted import, and returns the entries after each step. */
const continueImport = async (importing: ImportingNode): Promise<unknown[]> => {
  const states: unknown[] = [];
  expect(await importing.content()).toHaveLength(500);
  await importing.import(fileWith(), ...KEYED);
  for (const name of ["Tea 1", "Tea 501"]) await importing.node.json("entry", "delete", await importing.uuidOf(name));
  const edited = fileWith((at) => (at % 2 === 0 ? { price: 7, stock: 9, tags: ["cold drink"] } : {}));
  const undo = () => importing.undo();
  for (const step of [() => importing.import(edited, ...KEYED), undo, undo, undo]) {
    await step();
    states.push(await importing.content());
  }
  return states;
};

it("an import that 0.8.0 began with full notes has the same effect as a new one", { timeout: 120_000 }, async () => {
  const node = await useReleasedNode("d8bd058", "interrupted-import-node");
  await node.start();
  const states = await continueImport(new ImportingNode(node));
  expect(states).toMatchObject([{ length: ROWS - 2 }, { length: ROWS - 2 }, { length: 499 }, []]);
  expect(states).toEqual(await continueImport(await startInterrupted()));
});
