import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { openReplica } from "../open-replica.js";

const escaped = z.string().transform((text) => text.replaceAll("&", "&amp;"));
const line = z.object({ text: escaped, quantity: z.number() });

/** Stores `first`, applies `edit` to the stored value, writes the edited value back, and returns the result. */
const afterEdit = async <T>(type: z.ZodType, first: T, edit: (stored: T) => T, merge?: "set"): Promise<unknown> => {
  const replica = await openReplica({
    storage: memoryStorage(),
    kinds: { note: { value: { type, merge: merge ?? "register" } } },
  });
  onTestFinished(() => replica.close());
  const { note } = replica.kinds;
  const uuid = await note.create({ value: first as never });
  await note.modify(uuid, { value: edit((await note.get(uuid))?.attributes.value as T) as never });
  return (await note.get(uuid))?.attributes.value;
};

it("transforms only the edited properties of an object, and preserves unedited properties at any depth", async () => {
  const type = z.object({ street: escaped, town: escaped, owner: z.object({ name: escaped, title: escaped }) });
  const first = { street: "Rose & Crown", town: "Lodnon", owner: { name: "A & B", title: "x" } };
  expect(
    await afterEdit(type, first, (stored) => ({ ...stored, town: "C & D", owner: { ...stored.owner, title: "y" } })),
  ).toEqual({ street: "Rose &amp; Crown", town: "C &amp; D", owner: { name: "A &amp; B", title: "y" } });
});

it("does not transform unchanged array elements again, even if the transform reorders them", async () => {
  const type = z.array(escaped).transform((texts) => texts.toSorted());
  expect(await afterEdit(type, ["m & n", "y & z"], (stored) => [...stored, "a & b"])).toEqual([
    "a &amp; b",
    "m &amp; n",
    "y &amp; z",
  ]);
});

it.each([undefined, "set"] as const)(
  "preserves the unchanged properties of an edited element when the merge type is %s",
  async (merge) => {
    const first = [{ text: "a & b", quantity: 1 }];
    const edit = (stored: typeof first) => stored.map((one) => ({ ...one, quantity: 2 }));
    expect(await afterEdit(merge ? line : z.array(line), first, edit, merge)).toEqual([
      { text: "a &amp; b", quantity: 2 },
    ]);
  },
);

it("recomputes a property that the transform derives from an edited property", async () => {
  const type = line.extend({ total: z.number() }).transform((one) => ({ ...one, total: one.quantity * 5 }));
  const first = { text: "a & b", quantity: 1, total: 0 };
  expect(await afterEdit(type, first, (stored) => ({ ...stored, quantity: 3 }))).toEqual({
    text: "a &amp; b",
    quantity: 3,
    total: 15,
  });
});
