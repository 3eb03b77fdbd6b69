import { expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { createNode } from "../testing/nodes.js";

const SCHEMA = ["product.sku type=string unique", "product.cents type=integer"];
const PRICES = "sku,price\nT1,290\n";

it("a kind that only an operator has declared accepts an undeclared column", async () => {
  const desk = await ImportingNode.start(...SCHEMA);
  expect(await desk.import(PRICES, "--kind", "product")).not.toContain("warning");
  expect(await desk.content()).toEqual([{ kind: "product", sku: "T1", price: 290 }]);
});

it("a strict node rejects a file with an undeclared column", async () => {
  const node = await createNode();
  await node.editConfig((text) => `strict = true\n${text}`);
  await node.start();
  for (const rule of SCHEMA) await node.json("schema", "set", ...rule.split(" "));
  expect(await new ImportingNode(node).refusal(PRICES, "--kind", "product")).toMatch(/"price".*"cents"/);
});
