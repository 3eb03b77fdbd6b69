import { randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import { ID, type NodeUnderTest, nodeUnderTest } from "./testing/node-under-test.js";

const compare = (node: NodeUnderTest, text: string, key?: string) =>
  node.import(Buffer.from(text), { key, replace: true, dryRun: true });

const listOf = (count: number): string =>
  `number,name,town\n${Array.from({ length: count }, (_, at) => `${at},Person ${at},Lund\n`).join("")}`;

const contentOf = async ({ replica }: NodeUnderTest): Promise<unknown[]> =>
  (await replica.list()).entries.map(({ attributes }) => attributes);

it.each([
  ["lacks a value", {}, "changed"],
  ["has hidden values", { attributes: { a: 1, b: 2 }, hiddenValues: { c: 3 } }, "changed"],
  ["has the same values", { attributes: { b: 2, a: 1 } }, "same"],
])("compares an input line that %s with the existing entry of the same UUID", async (_, line, outcome) => {
  const node = await nodeUnderTest();
  const uuid = await node.replica.create({ a: 1, b: 2 });
  const sent = await compare(node, `${JSON.stringify({ uuid, attributes: { a: 1 }, ...line })}\n`);
  expect(sent.counts).toMatchObject({ [outcome]: 1 });
});

it("clearing a cell removes a value that is hidden by a constraint", async () => {
  const node = await nodeUnderTest({ maker: { reference: true } });
  await node.import(Buffer.from(`uuid,name,maker\n${ID},tea,${randomUUID()}\n`));
  expect((await compare(node, `uuid,name,maker\n${ID},tea,\n`)).counts).toMatchObject({ changed: 1 });
});

describe.each([
  ["without an index", {}],
  ["with an index", { number: { index: true } }],
])("a key column %s", (_, schema) => {
  const importing = (node: NodeUnderTest, text: string) =>
    node.import(Buffer.from(text), { key: "number", replace: true });

  it("matches each row to its entry by the key column", async () => {
    const node = await nodeUnderTest(schema);
    for (let number = 0; number < 40; number += 1)
      await node.replica.create({ number, name: `Person ${number}`, town: number % 2 ? "Lund" : "Oslo" });
    const counts = { created: 10, changed: 20, same: 20 };
    expect((await compare(node, listOf(50), "number")).counts).toMatchObject(counts);
    expect((await importing(node, listOf(50))).counts).toMatchObject(counts);
  });

  it.each([2, 50])("rejects a row whose key value is shared by %i entries", async (count) => {
    const node = await nodeUnderTest(schema);
    for (let times = 0; times < count; times += 1)
      await node.replica.create({ number: 2, name: "Person 2", town: "Lund" });
    await expect(importing(node, listOf(4))).rejects.toThrow("several entries have the value 2");
    expect(await contentOf(node)).toHaveLength(count);
  });

  it("rejects a new row with the key that an earlier row takes from its entry", async () => {
    const node = await nodeUnderTest(schema);
    const uuid = await node.replica.create({ number: 5, name: "Ann" });
    await expect(importing(node, `uuid,number,name\n${uuid},6,Ann\n,5,Ben\n`)).rejects.toThrow(
      "line 3 has the same number",
    );
  });
});
