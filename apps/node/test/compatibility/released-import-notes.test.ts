// Version 0.8.0 stored a note for each imported entry, and did not record this import in the history.
import { expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { useReleasedNode } from "../testing/released-node.js";

const ROWS = 520;
const KEYED = ["--kind", "product", "--key", "sku"];

const FILE = Array.from({ length: ROWS }, (_, at) => {
  const attributes = { sku: `S${at}`, name: `Tea ${at}`, price: at, stock: 5, tags: ["hot drink"] };
  return `${JSON.stringify({ attributes })}\n`;
}).join("");

it("an import that 0.8.0 began is finished with --no-update", { timeout: 120_000 }, async () => {
  const node = await useReleasedNode("d8bd058", "interrupted-import-node");
  await node.start();
  const importing = new ImportingNode(node);
  expect(await importing.import(FILE, ...KEYED, "--no-update")).toContain("20 created, 0 updated, 500 unchanged");
  expect((await node.verify()).problems).toEqual([]);
});
