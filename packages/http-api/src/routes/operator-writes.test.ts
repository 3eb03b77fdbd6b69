import { isoMicros } from "@concordat/json";
import type { Kinds, Uuid } from "@concordat/replica";
import { undelete } from "@concordat/replica/internal";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import type { SchemaJson } from "../entry/schema-json.js";
import { openApi } from "../testing/api-under-test.js";

const kinds: Kinds = {
  order: {
    code: { type: z.string().toLowerCase(), unique: true },
    cents: { type: z.number().transform(Math.round) },
    labels: { merge: "map" },
  },
  line: {
    order: { reference: "order", belongs: "cascade" },
    quantity: { merge: "counter" },
    code: { type: "string", unique: true },
  },
};

const openOrder = async (history = false) => {
  const { replica, send } = await openApi({ kinds, history });
  const uuid = await replica.create({ kind: "order", code: "a", cents: 480 });
  const line = await replica.create({ kind: "line", order: uuid, quantity: 3 });
  const transact = async (...operations: object[]) => (await send("POST", "/v1/transactions", { operations })).status;
  const read = async (one: Uuid) => (await replica.get(one))?.attributes;
  return { replica, uuid, line, transact, read };
};

describe.each([false, true])("undelete with history: %s", (history) => {
  it("restores the stored values and the cascaded children once, but no child that was deleted earlier", async () => {
    const { replica, uuid, line, transact, read } = await openOrder(history);
    const cancelled = await replica.create({ kind: "line", order: uuid });
    await replica.delete(cancelled);
    await replica.delete(uuid);
    for (let count = 0; count < 2; count += 1) expect(await transact({ op: "undelete", uuid })).toBe(200);
    expect(await Promise.all([uuid, line, cancelled].map(read))).toMatchObject([
      { cents: 480 },
      { quantity: 3 },
      undefined,
    ]);
  });

  it("finds the children of a deletion in the same commit", async () => {
    const { replica, uuid, line, transact, read } = await openOrder(history);
    await Promise.all([replica.delete(uuid), replica.transact((transaction) => undelete(transaction, uuid))]);
    expect(await read(line)).toMatchObject({ quantity: 3 });
    expect(await transact({ op: "delete", uuid })).toBe(200);
  });

  it("rejects a later deletion, an unknown entry, a history record, and a mix with other operations", async () => {
    const { replica, uuid, transact, read } = await openOrder(history);
    const { changeId, transactionId = crypto.randomUUID() } = await replica.transact((one) => one.delete(uuid));
    const operation = { op: "undelete", uuid, deletedAt: isoMicros(changeId?.ts ?? 0) };
    expect(await transact({ ...operation, deletedAt: "yesterday" })).toBe(422);
    expect(await transact(operation, { op: "delete", uuid })).toBe(422);
    expect(await transact(operation, { op: "undelete", uuid: transactionId })).toBe(404);
    expect(await read(uuid)).toBeUndefined();
    expect(await transact(operation)).toBe(200);
    await replica.delete(uuid);
    expect(await transact(operation)).toBe(412);
  });

  it.each(["order", "line"])("restores nothing while another %s has taken a unique value", async (kind) => {
    const { replica, uuid, line, transact, read } = await openOrder(history);
    await replica.modify(line, { code: "a" });
    await replica.delete(uuid);
    const other = await replica.create({ kind, code: "a" });
    expect(await transact({ op: "undelete", uuid })).toBe(409);
    expect(await read(uuid)).toBeUndefined();
    await replica.delete(other);
    await transact({ op: "undelete", uuid });
    expect([await read(uuid), await read(line)]).toMatchObject([{ code: "a" }, { code: "a" }]);
  });

  describe.each(["older", "newer"])("of two deleted entries with one unique value, the %s one first", (first) => {
    const openDeleted = async () => {
      const opened = await openOrder(history);
      const { replica, uuid } = opened;
      await replica.delete(uuid);
      const newer = await replica.create({ kind: "order", code: "a" });
      await replica.delete(newer);
      const uuids = first === "older" ? [uuid, newer] : [newer, uuid];
      return { ...opened, uuids, operations: uuids.map((one) => ({ op: "undelete", uuid: one })) };
    };

    it("rejects the second transaction", async () => {
      const { operations, transact } = await openDeleted();
      const statuses: number[] = [];
      for (const operation of operations) statuses.push(await transact(operation));
      expect(statuses).toEqual([200, 409]);
    });

    it("rejects the second transaction of one commit", async () => {
      const { replica, uuids } = await openDeleted();
      const outcomes = await Promise.allSettled(uuids.map((uuid) => replica.transact((one) => undelete(one, uuid))));
      expect(outcomes).toMatchObject([{ status: "fulfilled" }, { reason: { code: "unique_violation" } }]);
    });

    it("rejects a transaction that restores both", async () => {
      const { operations, replica, transact } = await openDeleted();
      expect(await transact(...operations)).toBe(409);
      expect(await replica.count()).toBe(0);
    });
  });
});

it.each([{ set: { fr: "Thé" } }, { remove: ["de"] }])("the patch %j of a map is rejected", async (labels) => {
  const { uuid, transact, read } = await openOrder();
  await transact({ op: "patch", uuid, attributes: { labels: { de: "Tee" } } });
  expect(await transact({ op: "patch", uuid, attributes: { labels: { set: null } } })).toBe(200);
  expect(await transact({ op: "patch", uuid, attributes: { labels } })).toBe(422);
  expect((await read(uuid))?.labels).toEqual({ de: "Tee" });
});

const RECURSIVE: z.ZodType = z.union([z.number(), z.lazy(() => RECURSIVE)]);

it.each([
  [z.enum(["open", "paid"]).nullable(), "string", ["open", "paid"]],
  [z.union([z.literal(7), z.literal(19)]), "number", [7, 19]],
  [z.int().optional(), "integer", undefined],
  [z.number().transform((euros) => euros * 100), "number", undefined],
  [z.union([z.literal("none"), z.string()]), "string", undefined],
  [z.union([z.number(), z.string()]), undefined, undefined],
  [z.bigint(), undefined, undefined],
  [z.enum(["open", "paid"]).meta({ id: "Status" }), "string", ["open", "paid"]],
  [z.number().meta({ id: "shop/Net weight" }).nullable(), "number", undefined],
  [z.union([z.literal(7).meta({ id: "Reduced" }), z.literal(19)]).meta({ id: "Rate" }), "number", [7, 19]],
  [z.int().meta({ id: "Count" }).describe("The number of items"), "integer", undefined],
  [RECURSIVE, "number", undefined],
])("the schema describes the input of validator %#", async (type, inputType, choices) => {
  const { send } = await openApi({ attributes: { value: { type } } });
  const { value } = ((await (await send("GET", "/v1/schema")).json()) as SchemaJson).attributes;
  expect([value?.inputType, value?.choices]).toEqual([inputType, choices]);
});
