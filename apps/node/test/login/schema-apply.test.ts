import { expect, it } from "vitest";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { startShop } from "../testing/sites.js";
import { applyKinds } from "../testing/sync-node.js";

const schemaOf = async (node: TestNode): Promise<Record<string, string>> => {
  const all = await node.ask<{ name: string; rules: string[] }[]>("GET", "/v1/admin/rules");
  return Object.fromEntries(all.map(({ name, rules }) => [name, rules.join(" ")]));
};

const apply = (node: TestNode, kinds: unknown, ...flags: string[]) =>
  node.runWith(typeof kinds === "string" ? kinds : JSON.stringify(kinds), "schema", "apply", "-", "--json", ...flags);

it("schema apply replaces the settings of the attributes in the file, and leaves the others alone", async () => {
  const node = await createNode();
  await node.start();
  await applyKinds(node, {
    sale: { product: { reference: "product" }, at: { type: "date", default: new Date(0) }, note: { index: true } },
    product: { title: { type: "string", unique: true }, stock: { merge: "counter" } },
  });
  await node.put({ kind: "product", stock: 1 });
  const before = await schemaOf(node);
  const next = {
    product: { name: { type: "string", stored: "title", required: true } },
    sale: { note: {} },
    refund: { sale: { reference: "sale" } },
  };
  expect(JSON.parse((await apply(node, next, "--dry-run")).stdout)).toMatchObject({
    breaks: 1,
    changed: { length: 3 },
  });
  expect(await schemaOf(node)).toEqual(before);
  await applyKinds(node, next);
  expect(await schemaOf(node)).toEqual({
    ...before,
    "product.title": undefined,
    "product.name": "required type=string",
    "sale.note": "",
    "refund.sale": "reference=sale type=uuid",
  });
  expect(JSON.parse((await apply(node, { refund: next.refund })).stdout)).toEqual({ breaks: 0, changed: [] });
  expect((await node.verify()).problems).toEqual([]);
});

it("schema apply lists the constraints of omitted attributes, and --prune drops them", async () => {
  const node = await createNode();
  await node.start();
  const line = { text: { type: "string" } };
  await applyKinds(node, {
    order: { code: { type: "string", required: true } },
    line: {
      ...line,
      order: { reference: "order", belongs: "cascade" },
      tags: { merge: "set", type: "string", required: true, unique: true },
      note: { type: "string", index: true },
    },
  });
  const before = await schemaOf(node);
  const kept = [{ name: "line.order" }, { name: "line.tags" }];
  for (const flags of [["--dry-run"], []])
    expect(JSON.parse((await apply(node, { line }, ...flags)).stdout)).toMatchObject({ changed: [], kept });
  expect(JSON.parse((await apply(node, { line }, "--prune", "--dry-run")).stdout)).toMatchObject({ changed: kept });
  expect(await schemaOf(node)).toEqual(before);
  expect(JSON.parse((await apply(node, { line }, "--prune")).stdout)).not.toHaveProperty("kept");
  expect(await schemaOf(node)).toEqual({
    ...before,
    "line.order": "reference=order type=uuid",
    "line.tags": "merge=set type=string",
  });
  await node.put({ kind: "line", text: "Tea" });
});

it("schema apply changes nothing if any part of the file is invalid, or on a site", async () => {
  const node = await createNode();
  await node.start();
  const shop = await startShop(node, "shop-7");
  const valid = { product: { title: { type: "string" } } };
  const faults = [
    { type: { "~standard": { version: 1 } } },
    { validate: {} },
    { merge: { name: "maximum" } },
    { unique: "no" },
    { uniqe: true },
    { reference: "nothing" },
    { stored: "" },
    { stored: "area", default: "all" },
    "string",
    null,
  ];
  for (const kinds of [
    [],
    {},
    { kinds: valid },
    { sale: [] },
    ...faults.map((total) => ({ ...valid, sale: { total } })),
  ]) {
    const { stdout, stderr } = await apply(node, kinds);
    expect(stdout + stderr, JSON.stringify(kinds)).toContain('"invalid_change"');
  }
  expect((await apply(node, "export const kinds = {}")).exitCode).toBe(2);
  expect((await apply(shop, valid)).exitCode).not.toBe(0);
  expect([await schemaOf(node), await schemaOf(shop)]).toEqual([{}, {}]);
});

it("schema apply names the omitted kinds that depend on the file's kinds, and its advice removes their rules", async () => {
  const node = await createNode();
  await node.start();
  const order = { code: { type: "string" } };
  await applyKinds(node, {
    order,
    line: { order: { reference: "order", belongs: "cascade" } },
    discount: { line: { reference: "line", belongs: "cascade" } },
    complaint: { order: { reference: "order" } },
    reply: { complaint: { reference: "complaint", belongs: "cascade" } },
  });
  const before = await schemaOf(node);
  const { referrers } = JSON.parse((await apply(node, { order }, "--prune")).stdout);
  const names: string[] = referrers.map(({ name }: { name: string }) => name);
  expect(names.toSorted()).toEqual(["complaint.order", "discount.line", "line.order"]);
  expect(await schemaOf(node)).toEqual(before);
  for (const name of names) expect((await node.run("schema", "unset", name)).exitCode).toBe(0);
  expect(JSON.parse((await apply(node, { order })).stdout)).not.toHaveProperty("referrers");
});
