import { expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { createNode } from "../testing/nodes.js";

const SCHEMA = ["product.sku type=string unique", "product.cents type=integer"];
const PRICES = "sku,price\nT1,290\n";

it("the command names an undeclared column in its text and JSON output", async () => {
  const desk = await ImportingNode.start(...SCHEMA);
  expect(await desk.import("sku,cents\nT1,280\n", "--kind", "product")).not.toContain("warning");
  expect(await desk.content()).toEqual([{ kind: "product", sku: "T1", cents: 280 }]);
  const undeclared = [{ kind: "product", column: "price", closest: "cents" }];
  const { stdout } = await desk.tryImport(PRICES, "--kind", "product", "--dry-run", "--json");
  expect(JSON.parse(stdout)).toMatchObject({ undeclared });
  expect(await desk.import(PRICES, "--kind", "product")).toMatch(/^warning: .*"price".*"cents"/m);
  const written = await desk.tryImport(PRICES.replace("290", "300"), "--kind", "product", "--json");
  expect(JSON.parse(written.stdout)).toMatchObject({ changed: 1, undeclared });
});

it("a strict node rejects a file with an undeclared column", async () => {
  const node = await createNode();
  await node.editConfig((text) => `strict = true\n${text}`);
  await node.start();
  for (const rule of SCHEMA) await node.json("schema", "set", ...rule.split(" "));
  expect(await new ImportingNode(node).refusal(PRICES, "--kind", "product")).toMatch(/"price".*"cents".*strict/);
});
