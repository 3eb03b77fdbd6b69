// A write that starts from stored values or from a default keeps the parts that a validator would alter.
import * as v from "valibot";
import { expect, test } from "vitest";
import { openApi } from "../testing/api-under-test.js";

const cents = v.pipe(v.number(), v.transform(Math.round));

const payment = v.variant("by", [
  v.strictObject({ by: v.literal("cash"), float: cents }),
  v.strictObject({ by: v.literal("bank"), fee: cents }),
]);

const kinds = {
  product: {
    name: { type: "string" },
    maker: { type: v.object({ town: v.pipe(v.string(), v.trim()) }) },
    cents: { type: cents, stored: "price" },
    fees: { type: v.object({ post: cents, box: cents }) },
    coins: { type: cents, merge: "set" },
    sizes: { type: cents, merge: "map" },
    payment: { type: payment, default: { by: "cash", float: 1 } },
  },
} as const;

const open = async () => {
  const { create, replica, send } = await openApi({ kinds });
  const { uuid } = await create({ kind: "product", price: 900 });
  const operate = (operation: object) => send("POST", "/v1/transactions", { operations: [{ uuid, ...operation }] });
  return { operate, replica, send, uuid, read: async () => (await replica.get(uuid as never))?.attributes };
};

test.for([
  { op: "create", again: true },
  { op: "put" },
  { op: "put", seen: { price: 900 } },
  { op: "modify" },
  { op: "modify", seen: { price: 900 } },
])("%j transforms only the parts that differ from its basis", async (operation) => {
  const { operate, read } = await open();
  if (operation.again) await operate({ op: "delete" });
  const basis = { cents: 480, fees: { post: 100, box: 200, newer: 1 }, coins: [50], sizes: { small: 300 } };
  const edits = {
    fees: { ...basis.fees, box: 300.1, added: 1 },
    coins: [50, 200.1],
    sizes: { small: 300, large: 30_000.1 },
  };
  const request = { ...operation, basis, attributes: { kind: "product", cents: 480, ...edits } };
  expect((await operate(request)).status).toBe(200);
  if (operation.seen) expect((await operate(request)).status).toBe(200);
  const { payment: _, ...stored } = (await read()) ?? {};
  expect(stored).toEqual({
    kind: "product",
    price: 480,
    fees: { post: 100, box: 300, newer: 1 },
    coins: [50, 200],
    sizes: { small: 300, large: 30_000 },
  });
});

test("the current value counts next to a basis, and a basis is still validated", async () => {
  const { operate, read } = await open();
  expect((await operate({ op: "modify", attributes: { price: 900 }, basis: { price: 480 } })).status).toBe(200);
  expect((await operate({ op: "modify", attributes: { price: "x" }, basis: { price: "x" } })).status).toBe(422);
  expect(await read()).toHaveProperty("price", 900);
});

test("the routes for one entry reject a basis, and `exported` is no basis", async () => {
  const { operate, read, send, uuid } = await open();
  const attributes = { kind: "product", price: 500.1 };
  const body = { attributes, basis: attributes };
  for (const [method, path] of [
    ["POST", ""],
    ["PUT", `/${uuid}`],
    ["PATCH", `/${uuid}`],
    ["POST", `/${uuid}/modify`],
  ] as const)
    expect((await send(method, `/v1/entries${path}`, body)).status).toBe(422);
  await operate({ op: "put", attributes, exported: true });
  expect(await read()).toHaveProperty("price", 500);
});

test("`seen` may have the caller's own spelling next to a newer member", async () => {
  const { operate, read } = await open();
  const inTown = (town: string) => ({ maker: { town, newer: 1 } });
  await operate({ op: "modify", attributes: inTown(" York"), basis: inTown("Bath") });
  await operate({ op: "modify", attributes: inTown(" Leeds"), seen: inTown(" York") });
  expect(await read()).toMatchObject(inTown("Leeds"));
});

test("the schema marks the attributes that need a basis", async () => {
  const schema = await (await (await open()).send("GET", "/v1/schema")).json();
  expect(schema).toHaveProperty("kinds.product.price.hasValidator", true);
  expect(schema).not.toHaveProperty("kinds.product.name.hasValidator");
});

test("a patch can switch a union away from a default that is not stored", async () => {
  const { operate, read } = await open();
  await operate({ op: "patch", attributes: { payment: null } });
  expect((await operate({ op: "patch", attributes: { payment: { by: "bank" } } })).status).toBe(422);
  await operate({ op: "patch", attributes: { payment: { by: "bank", fee: 100.1 } } });
  expect((await read())?.payment).toEqual({ by: "bank", fee: 100 });
});
