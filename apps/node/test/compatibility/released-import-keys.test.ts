import { rm } from "node:fs/promises";
import { expect, it, onTestFinished } from "vitest";
import { CLI } from "../testing/command.js";
import { ImportingNode } from "../testing/importing-node.js";
import { createNode } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

it("a 0.7.0 node rejects a composite key, and its records of a single key apply after the upgrade", async () => {
  const released = await unpackProgram("bc1cb67");
  onTestFinished(() => rm(released, { recursive: true }));
  const node = await createNode();
  node.program = commandLineOf(released);
  await node.start();
  const importing = new ImportingNode(node);
  const file = "sku,name,price\nT1,Tea,480\nC1,Coffee,650\n";
  await importing.import(file, "--kind", "product", "--key", "sku");
  await node.json("entry", "delete", await importing.uuidOf("Coffee"));

  node.program = CLI;
  expect(await importing.refusal(file, "--key", "sku", "--key", "name")).toContain("older version");
  await node.stop();
  await node.start();
  await importing.import(file.replace("480", "495"), "--kind", "product");
  expect(await importing.content()).toEqual([{ kind: "product", sku: "T1", name: "Tea", price: 495 }]);
});

it("the rows that 0.10.0 imported without a key are recognized after a declaration or a flag changes", async () => {
  const released = await unpackProgram("7339533");
  onTestFinished(() => rm(released, { recursive: true }));
  const node = await createNode();
  node.program = commandLineOf(released);
  await node.start();
  const importing = new ImportingNode(node);
  const file = "name,price\nTea,$4.80\nTea,$4.80\n";
  const marked = ["--kind", "refund", "--null", "Tea"];
  await importing.import(file, "--kind", "line");
  await importing.import(file, ...marked);
  await node.stop();
  node.program = CLI;
  await node.start();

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
