import { randomUUID } from "node:crypto";
import type { Uuid } from "@concordat/crdt";
import { decisionOf } from "@concordat/import";
import { forgetImports } from "@concordat/import/write";
import { describe, expect, it } from "vitest";
import { ID, type NodeUnderTest, nodeUnderTest } from "./testing/node-under-test.js";

const compare = (node: NodeUnderTest, text: string, key?: string) =>
  node.import(Buffer.from(text), { key, isPlan: true });

const listOf = (count: number): string =>
  `number,name,town\n${Array.from({ length: count }, (_, at) => `${at},Person ${at},Lund\n`).join("")}`;

const contentOf = async ({ replica }: NodeUnderTest): Promise<unknown[]> =>
  (await replica.list()).entries.map(({ attributes }) => attributes);

it("asks whether a changed row is an update, even after the last import record has expired", async () => {
  const node = await nodeUnderTest();
  await node.import(Buffer.from("name,town,phone\nAnn,Bern,554\nBen,Basel,555\n"));
  await forgetImports(node.replica, Date.now() + 1_000);
  const plan = await compare(node, "name,town,phone\nAnn,Bern,554\nBen,Zug,555\n");
  expect(plan.doubt(false)).toMatchObject({ operation: 3, key: "name", differs: "town" });
});

it("records an import that changes no entries, unless the node has already imported exactly the same rows", async () => {
  const node = await nodeUnderTest({ number: { unique: true } });
  const { print } = await node.import(Buffer.from(listOf(3)));
  const [known] = (await node.imports()).map((one) => ({ ...one, print }));
  const plan = await compare(node, listOf(3));
  expect(plan.key).toBe("number");
  expect(decisionOf(plan, known ? [known] : [], "list").kind).toBe("nothing");
  expect(decisionOf(plan, known ? [{ ...known, undoneAt: "now" }] : [], "list").kind).toBe("note");
  expect(decisionOf(await compare(node, listOf(2)), known ? [known] : [], "list").kind).toBe("note");
});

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
    node.import(Buffer.from(text), { key: "number", id: randomUUID() as Uuid });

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
    for (const { failure } of [await compare(node, listOf(4), "number"), await importing(node, listOf(4))])
      expect(String(failure?.error)).toContain("several entries have the value 2");
    expect(await contentOf(node)).toHaveLength(count);
  });

  it("a new row can reuse a key value after an earlier row changed that entry's key", async () => {
    const node = await nodeUnderTest(schema);
    const uuid = await node.replica.create({ number: 5, name: "Ann" });
    await importing(node, `uuid,number,name\n${uuid},6,Ann\n,5,Ben\n`);
    expect(await contentOf(node)).toEqual(
      expect.arrayContaining([
        { number: 6, name: "Ann" },
        { number: 5, name: "Ben" },
      ]),
    );
  });
});
