// An operand that a validator replaces with a fallback, or clamps, does not stand for its replacement, and is rejected.
import { memoryStorage } from "@concordat/storage";
import * as v from "valibot";
import { expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { listEntries, openReplica, type StandardSchema } from "../index.js";

const choice = z.enum(["open", "paid"]);
const status = z.string().trim().toLowerCase().pipe(choice).catch("open");
const stars = z.coerce.number().transform((given) => Math.max(1, Math.min(5, Math.round(given))));

test.for<[string, StandardSchema, unknown, unknown, boolean]>([
  ["Zod's catch", status, "void", "open", false],
  ["Valibot's fallback", v.fallback(v.picklist(["open", "paid"]), "open"), "void", "open", false],
  ["a fallback in a transform", z.string().transform((text) => (text === "a" ? text : "other")), "b", "other", false],
  ["a fallback for a long string", z.string().max(30).catch("long"), "x".repeat(31), "long", false],
  ["a fallback of another type", z.number().catch(0), "many", 0, false],
  ["a boolean fallback", z.boolean().catch(true), "maybe", true, false],
  ["a fallback that resembles a number", z.enum(["1.0"]).catch("1.0"), "1.1", "1.0", false],
  ["a member's fallback", z.object({ status }), { status: "void" }, { status: "open" }, false],
  ["an element's fallback", z.object({ all: z.array(status) }), { all: ["void"] }, { all: ["open"] }, false],
  ["an object's fallback", z.object({ choice }).catch({ choice: "open" }), { other: 1 }, { choice: "open" }, false],
  ["an upper limit", v.pipe(v.number(), v.toMaxValue(5)), 6, 5, false],
  ["a fallback after a check of the length", z.string().length(4).pipe(status), "void", "open", false],
  ["an array's fallback", z.object({ all: z.array(choice).catch([]) }), { all: ["void"] }, { all: [] }, false],
  [
    "a limit of positive numbers",
    z
      .number()
      .positive()
      .transform((given) => Math.max(given, 10)),
    2,
    10,
    false,
  ],
  [
    "a limit of multiples",
    z
      .number()
      .multipleOf(5)
      .transform((given) => Math.min(given, 100)),
    105,
    100,
    false,
  ],
  ["a word for false", z.union([z.boolean(), z.stringbool()]).catch(false), "no", false, false],
  [
    "a formatted zero",
    z.unknown().transform((given) => Number(String(given).replace(/[^\d.]/g, ""))),
    "$0.00",
    0,
    false,
  ],
  ["a lower limit", stars, 0, 1, false],
  ["a limit after coercion", stars, "9", 5, false],
  ["another spelling of the fallback", status, " OPEN ", "open", true],
  [
    "that spelling in an object",
    z.object({ status }).catch({ status: "open" }),
    { status: "OPEN" },
    { status: "open" },
    true,
  ],
  ["a coerced fallback", z.coerce.number().catch(0), "0.0", 0, true],
  ["a coerced boolean", z.coerce.boolean(), "yes", true, false],
  ["rounding to the limit", stars, 5.4, 5, false],
  ["rounding to hundreds", z.number().transform((given) => Math.round(given / 100) * 100), 30, 0, false],
  ["a remainder", z.number().transform((given) => given % 2), 3, 1, false],
  ["removed punctuation", z.string().transform((text) => text.replace(/\D/g, "")), "1-2", "12", true],
])("every condition and a removal agree on %s", async ([, type, given, written, isMatch]) => {
  const kinds = { order: { value: { type, index: true }, tags: { type, merge: "set" } } } as const;
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const [{ order }, operand, stored] = [db.kinds, given as never, written as never];
  const uuid = await order.create({ value: stored, tags: [stored] });

  const equal = { value: { eq: operand } };
  const expectCount = (count: Promise<number>, expected: number) =>
    isMatch ? expect(count).resolves.toBe(expected) : expect(count).rejects.toThrow("Look for the stored value");
  const countLive = async (where: object): Promise<number> => {
    for await (const { entries } of order.live({ where })) return entries.length;
    return 0;
  };
  for (const where of [equal, { value: { in: [operand] } }, { or: [equal] }, { tags: { eq: operand } }]) {
    await expectCount(order.count(where), 1);
    await expectCount(countLive(where), 1);
  }
  await expectCount(order.count({ value: { ne: operand } }), 0);
  if (typeof given !== "object") {
    const condition = { kind: "compare", name: "value", operator: "eq", operand } as const;
    await expectCount(
      listEntries(db, { kind: "order", condition }).then(({ entries }) => entries.length),
      1,
    );
  }
  const countTags = async (): Promise<number> => (await order.get(uuid))?.attributes.tags?.length ?? 0;
  await expectCount(order.modify(uuid, { tags: { remove: [operand] } }).then(countTags), 0);
  await expectCount(order.deleteAll(equal), 1);
});

test("a bound is coerced, but not clamped", async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds: { review: { stars: { type: stars } } } });
  onTestFinished(() => db.close());
  await db.kinds.review.create({ stars: 5 });
  const count = (operator: string) => db.kinds.review.count({ stars: { [operator]: "9" } });
  expect([await count("lt"), await count("gte")]).toEqual([1, 0]);
});

test("a repeated save finds the entry that has its key's fallback", async () => {
  const kinds = { total: { status: { type: status, unique: true }, count: { type: "integer" } } } as const;
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const uuid = await db.kinds.total.save({ status: "void" as never, count: 1 });
  expect(await db.kinds.total.save({ status: "void" as never, count: 2 })).toBe(uuid);
});
