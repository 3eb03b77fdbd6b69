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
