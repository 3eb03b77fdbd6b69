import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { useReleasedNode } from "../testing/released-node.js";

it("a list that 0.7.0 has imported continues with --previous", async () => {
  const node = await useReleasedNode("bc1cb67", "keyed-import-node");
  await node.start();
  const importing = new ImportingNode(node);
  const file = "sku,name,price\nT1,Tea,480\nC1,Coffee,650\n";
  await writeFile(join(node.directory, "file"), file);
  await importing.importEdition(file.replace("480", "495"), "--kind", "product", "--key", "sku");
  expect(await importing.content()).toEqual([{ kind: "product", sku: "T1", name: "Tea", price: 495 }]);
});

it("the rows that 0.10.0 imported without a key are recognized with the same flags, and stop the import with others", async () => {
  const node = await useReleasedNode("7339533", "keyless-import-node");
  await node.start();
  const importing = new ImportingNode(node);
  const file = "name,price\nTea,$4.80\nTea,$4.80\n";
  const before = await importing.content();
  expect(await importing.import(file, "--kind", "refund", "--null", "Tea")).toContain("2 unchanged");
  expect(await importing.import(file, "--kind", "line")).toContain("2 unchanged");
  expect(await importing.refusal(file, "--kind", "refund")).toContain("--no-key");
  expect(await importing.content()).toEqual(before);
});
