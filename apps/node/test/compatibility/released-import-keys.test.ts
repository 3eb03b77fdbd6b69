import { expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { useReleasedNode } from "../testing/released-node.js";

it("the key and the deleted row that 0.7.0 recorded for an import still apply", async () => {
  const node = await useReleasedNode("bc1cb67", "keyed-import-node");
  await node.start();
  const importing = new ImportingNode(node);
  const file = "sku,name,price\nT1,Tea,480\nC1,Coffee,650\n";
  await importing.import(file.replace("480", "495"), "--kind", "product");
  expect(await importing.content()).toEqual([{ kind: "product", sku: "T1", name: "Tea", price: 495 }]);
});

it("the rows that 0.10.0 imported without a key are recognized after a declaration or a flag changes", async () => {
  const node = await useReleasedNode("7339533", "keyless-import-node");
  await node.start();
  const importing = new ImportingNode(node);
  const file = "name,price\nTea,$4.80\nTea,$4.80\n";
  const marked = ["--kind", "refund", "--null", "Tea"];

  // The import cannot guess a marker that is no longer passed, but an unchanged import records it.
  await importing.import(file, ...marked);
  await importing.import(file, "--kind", "refund");
  await node.json("schema", "set", "line.price", "type=number");
  expect(await importing.refusal(file, "--kind", "line")).toContain("--replace");
  await importing.import(file, "--kind", "line", "--replace");
  const line = { kind: "line", name: "Tea", price: 4.8 };
  const refund = { kind: "refund", name: "Tea", price: "$4.80" };
  expect(await importing.content()).toEqual([line, line, refund, refund]);
});
