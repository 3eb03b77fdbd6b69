import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";

const refusesAnn = async (node: TestNode): Promise<void> => {
  const { stderr } = await eventually(
    () => node.run("entry", "put", '{"name":"ann"}'),
    ({ exitCode }) => exitCode !== 0,
  );
  expect(stderr).toContain("must be unique");
};

test("schema rules in one node's configuration replicate to the other node, including after a reload", async () => {
  const [a, b] = await createPair();
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  await Promise.all([a.start(), b.start()]);
  await b.linkIs(a, "in-sync");
  await a.put({ name: "ann" });
  await converge(a, b);
  await a.editConfig((text) => `${text}\n[attributes.name]\nunique = true\n`);
  await a.reload();
  await refusesAnn(b);
});

test("an operator can set a schema rule, see which entries violate it, and remove it again", async () => {
  const [a, b] = await createPair();
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  await Promise.all([a.start(), b.start()]);
  await b.linkIs(a, "in-sync");
  expect(await b.run("schema")).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("schema is empty") });
  await a.put({ kind: "product", price: "12" });
  await converge(a, b);
  const set = (...words: string[]) => b.run("schema", "set", "product.price", "type=number", "required", ...words);
  expect((await set("--dry-run")).stderr).toContain("1 entry violates");
  expect((await b.run("schema", "--json")).stdout).toBe("");
  expect(await set()).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("product.price: type=number") });
  await b.restart();
  await eventually(
    () => a.run("schema"),
    ({ stdout }) => new RegExp(`product.price +required type=number .*${b.origin}`).test(stdout),
  );
  const put = () => a.run("entry", "put", '{"kind":"product","price":"13"}');
  expect((await put()).stderr).toContain("price");
  expect((await a.run("schema", "set", "product.price", "kind=odd")).stderr).toContain('Unknown rule "kind"');
  expect(await a.run("schema", "unset", "product.price")).toMatchObject({ exitCode: 0 });
  expect(await put()).toMatchObject({ exitCode: 0 });
});

test("a rule that would make the schema too large is rejected with an error that states the limit", async () => {
  const node = await createNode();
  await node.start();
  const rule = `default=${"Terms and conditions. ".repeat(4_500)}`;
  for (let number = 0; number < 10; number += 1)
    await node.ask("POST", "/v1/admin/rules", { name: `contract.terms${number}`, rules: [rule] });
  expect((await node.run("schema", "set", "contract.more", rule)).stderr).toMatch(/1,?048,?576|1 MiB/);
});

test("import uses the schema's types and merge types, even for a kind that has no entries yet", async () => {
  const node = await createNode();
  await node.start();
  for (const [attribute, rule] of [
    ["article.code", "type=string"],
    ["article.tags", "merge=set"],
  ] as const)
    await node.run("schema", "set", attribute, rule);
  await writeFile(join(node.directory, "articles.csv"), "kind,code,tags,size\narticle,4711,red,12\n");
  expect(await node.run("import", "articles.csv", "--yes")).toMatchObject({ exitCode: 0 });
  const [line = ""] = (await node.run("entry", "list", "--json")).stdout.split("\n");
  expect(JSON.parse(line).attributes).toEqual({ kind: "article", code: "4711", tags: ["red"], size: 12 });
});
