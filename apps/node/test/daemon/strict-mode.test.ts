import { expect, it } from "vitest";
import { createNode } from "../testing/nodes.js";

it("a daemon closes a kind that an operator has declared, once strict has been reloaded", async () => {
  const node = await createNode();
  await node.start();
  await node.run("schema", "set", "product.price", "type=integer");
  const write = (prize: number) => node.run("entry", "put", JSON.stringify({ kind: "product", prize }));

  expect((await write(1)).exitCode).toBe(0);

  await node.editConfig((text) => `strict = true\n${text}`);
  expect((await node.run("reload")).stderr).toContain("strict");
  const rejected = await write(2);
  expect(rejected.exitCode).not.toBe(0);
  expect(rejected.stderr).toContain('"price"');
});
