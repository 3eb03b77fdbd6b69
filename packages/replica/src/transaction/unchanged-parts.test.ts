import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { openReplica } from "../index.js";

const REJECTED = "rejected";

/** Stores `first` as another version of the application would, and then writes `edited` through `type`. */
const overStored = async (type: z.ZodType, first: unknown, edited: unknown, merge = "register"): Promise<unknown> => {
  const kinds = { note: { value: { type, merge: merge as "register" } } };
  const storage = memoryStorage();
  const other = await openReplica({
    storage,
    attributes: { value: { merge: merge as "register", type: "json" }, kind: {} },
  });
  const uuid = await other.create({ kind: "note", value: first as never });
  await other.close();
  const replica = await openReplica({ storage, kinds });
  onTestFinished(() => replica.close());
  const read = async () => (await replica.kinds.note.get(uuid))?.attributes.value;
  const before = await read();
  try {
    await replica.kinds.note.modify(uuid, { value: edited as never });
  } catch (error) {
    expect(error).toMatchObject({ code: expect.stringMatching(/^(invalid_change|entry_invalid)$/) });
    expect(await read()).toEqual(before);
    return REJECTED;
  }
  return read();
};

const trimmed = z.string().trim();
const line = z.object({ text: trimmed, quantity: z.number() });

it("transforms only the edited members of an object, at any depth", async () => {
  const type = z.object({ street: trimmed, town: trimmed, owner: z.object({ name: trimmed, title: trimmed }) });
  const first = { street: " a", town: "b", owner: { name: " c", title: "d" } };
  const edited = { ...first, town: " e", owner: { ...first.owner, title: " f" } };
  expect(await overStored(type, first, edited)).toEqual({ street: " a", town: "e", owner: { name: " c", title: "f" } });
});

it("recomputes a member that the transform derives from an edited member", async () => {
  const type = line.extend({ total: z.number() }).transform((one) => ({ ...one, total: one.quantity * 5 }));
  const first = { text: "a", quantity: 1, total: 5 };
  expect(await overStored(type, first, { ...first, quantity: 3 })).toEqual({ text: "a", quantity: 3, total: 15 });
});

it("rejects an edit of an object that has a member whose units the validator converts", async () => {
  const type = z.object({ name: z.string(), price: z.number().transform((euros) => euros * 100) });
  expect(await overStored(type, { name: "a", price: 500 }, { name: "b", price: 500 })).toBe(REJECTED);
});

describe("an older application", () => {
  const item = z.object({ quantity: z.number() });
  const noted = (quantity: number, note: string) => ({ quantity, note });

  it.for<[string, z.ZodType, (value: unknown) => unknown, string?]>([
    ["a register", item, (value) => value],
    ["a nested object", z.object({ item }), (value) => ({ item: value })],
    ["an array", z.array(item), (value) => [noted(1, "first"), value, { quantity: 1 }]],
    ["a tuple", z.tuple([z.string(), item]), (value) => ["x", value]],
    ["a map", item, (value) => ({ cake: value, tea: noted(1, "b") }), "map"],
    ["a set", item, (value) => [value], "set"],
  ])("keeps an unknown member in %s only if it is passed back unchanged", async ([, type, wrap, merge]) => {
    const write = (value: unknown) => overStored(type, wrap(noted(1, "a")), wrap(value), merge);
    expect(await write({ ...noted(2, "a"), added: true })).toEqual(wrap(noted(2, "a")));
    expect(await write(noted(2, "b"))).toEqual(wrap({ quantity: 2 }));
    expect(await write({ quantity: 1 })).toEqual(wrap({ quantity: 1 }));
  });

  it("keeps an unknown member while it replaces a value that it rejects", async () => {
    const type = z.object({ size: z.enum(["small"]) });
    const edited = { size: "small", note: "a" };
    expect(await overStored(type, { ...edited, size: "huge" }, edited)).toEqual(edited);
  });

  it("strips the members of the variant that an edit leaves", async () => {
    const type = z.union([z.object({ by: z.literal("bank"), iban: z.string() }), z.object({ by: z.literal("cash") })]);
    expect(await overStored(type, { by: "bank", iban: "x" }, { by: "cash", iban: "x" })).toEqual({ by: "cash" });
  });

  it("does not duplicate an element of an array that was stored unsorted", async () => {
    const type = z.array(z.string()).transform((texts) => texts.toSorted());
    expect(await overStored(type, ["c", "a", "b"], ["c", "a"])).toEqual(["a", "c"]);
  });

  const known = z.enum(["x", "y"]);
  const payment = z.discriminatedUnion("by", [
    z.object({ by: z.literal("cash") }),
    z.object({ by: z.literal("card"), number: z.string(), expiry: z.string() }),
  ]);
  const migrating = z
    .object({ town: z.string(), zip: z.string().optional(), post: z.string().optional() })
    .transform(({ zip, ...others }) => ({ ...others, post: zip ?? others.post }));

  it.for<[string, z.ZodType, unknown, unknown, unknown]>([
    [
      "renames a member",
      migrating,
      { town: "a", zip: "1", note: "n" },
      { town: "b", zip: "1", note: "n" },
      { town: "b", zip: "1", post: "1", note: "n" },
    ],
    [
      "drops unknown elements",
      z.array(z.string()).transform((all) => all.filter((one) => one.length === 1)),
      ["x", "new"],
      ["x", "new", "y", "typo"],
      REJECTED,
    ],
    ["has a fallback for an array", z.array(known).catch([]), ["x", "new"], ["x", "new", "y"], REJECTED],
    [
      "has a fallback for an object",
      item.extend({ known }).catch({ quantity: 0, known: "x" }),
      { quantity: 1, known: "new" },
      { quantity: 2, known: "new" },
      REJECTED,
    ],
    ["has a fallback that only the edit needs", z.array(known).catch([]), ["x"], ["x", "typo"], []],
    ["has a fallback, if the edit replaces its cause", z.array(known).catch([]), ["new"], ["typo"], REJECTED],
    [
      "has a fallback that equals the defaults of a valid stored object",
      z.object({ known, size: z.number().default(10) }).catch({ known: "x", size: 10 }),
      { known: "x" },
      { known: 42, extra: true },
      REJECTED,
    ],
    [
      "has a fallback for an object that still lacks a member",
      item.extend({ known }).catch({ quantity: 0, known: "x" }),
      { quantity: 1 },
      { quantity: 2 },
      REJECTED,
    ],
    [
      "has a fallback for each element",
      z.array(z.object({ known }).catch({ known: "x" })),
      [{ known: "new" }],
      [{ known: "new" }, { extra: true }],
      REJECTED,
    ],
    [
      "rejects the stored variant of a union",
      payment,
      { by: "card", number: "4111", note: "n" },
      { by: "cash", number: "4111", note: "n" },
      { by: "cash", number: "4111", note: "n" },
    ],
    [
      "knows a newer member only from another variant",
      z.array(z.union([item, z.object({ note: z.string() })])),
      [{ quantity: 1, note: "newer" }, { note: "text" }],
      [{ quantity: 2, note: "newer" }, { note: "text" }],
      [{ quantity: 2, note: "newer" }, { note: "text" }],
    ],
  ])("loses nothing in an edit through a validator that %s", async ([, type, first, edited, expected]) => {
    expect(await overStored(type, first, edited)).toEqual(expected);
  });

  type Arrange = <Line extends { quantity: number }>(lines: Line[]) => Line[];

  it.for<[string, Arrange]>([
    ["keeps the order", (lines) => lines],
    ["sorts", (lines) => lines.toSorted((one, other) => one.quantity - other.quantity)],
    ["numbers", (lines) => lines.map((one, position) => ({ ...one, position }))],
    ["filters", (lines) => lines.filter(({ quantity }) => quantity > 0)],
  ])(
    "leaves the unedited members with their own elements, or rejects the edit, if the validator %s",
    async ([name, arrange]) => {
      const withTotal = <Line extends { quantity: number }>(one: Line) => ({ ...one, total: one.quantity * 5 });
      const older = item.extend({ price: z.number(), status: z.enum(["open"]).catch("open"), total: z.number() });
      const type = z.array(older.transform(withTotal)).transform(arrange);
      const stored = fc.record({
        quantity: fc.integer({ min: 1, max: 2 }),
        price: fc.constantFrom(1, 100, 10_000),
        status: fc.constantFrom("open", "void"),
        note: fc.constantFrom("a", "b", "c"),
      });
      const edits = fc.array(fc.record({ line: stored.map(withTotal), quantity: fc.nat(2), rank: fc.nat(5) }));
      let storedCount = 0;
      await fc.assert(
        fc.property(edits, async (all) => {
          const first = arrange(all.map(({ line }) => line));
          const kept = all.filter(({ rank }) => rank > 0).sort((one, other) => one.rank - other.rank);
          const edited = kept.map(({ line, quantity }) => ({ ...line, quantity }));
          const result = (await overStored(type, first, edited)) as typeof first;
          if ((result as unknown) === REJECTED) return;
          storedCount += 1;
          const textsOf = (lines: typeof first) => lines.map((one) => Object.entries(one).sort().join()).sort();
          expect(textsOf(result)).toEqual(textsOf(arrange(edited.map(withTotal))));
        }),
      );
      expect(storedCount).toBeGreaterThan(name === "keeps the order" ? 60 : 10);
    },
  );
});

describe("a node whose validator has been tightened", () => {
  const positive = z.number().min(1);
  const lines = z.array(z.object({ text: z.string(), quantity: positive }));
  const lineOf = (quantity: number, text = "tea") => ({ text, quantity });

  it.for<[string, boolean, z.ZodType, unknown, unknown, string?]>([
    ["another invalid number", false, positive, 0, -50],
    ["another invalid member", false, lines, [lineOf(0)], [lineOf(-50)]],
    ["an object that still lacks a member", false, lines, [{ quantity: 1 }], [{ quantity: 2 }]],
    ["another invalid element of a set", false, positive, [0], [-50, 0], "set"],
    ["an edit next to an invalid member", true, lines, [lineOf(1), lineOf(0)], [lineOf(0, "cake")]],
    ["an edit next to an invalid key of a map", true, positive, { a: 0 }, { a: 0, b: 1 }, "map"],
  ])("stores %s: %s", async ([, isStored, type, first, edited, merge]) => {
    expect(await overStored(type, first, edited, merge)).toEqual(isStored ? edited : REJECTED);
  });

  const members = z.object({ theme: z.string(), size: z.number(), tags: z.array(z.string()) });
  const fallbacks = [members.catch({ theme: "light", size: 12, tags: [] }), members.catch({} as never)];
  const old = { theme: "dark", tags: [] };

  it.for([{ theme: "blue" }, { theme: 7 }, { tags: ["a"] }, { nonsense: true }])(
    "rejects the edit %j, which a fallback would erase because the stored object lacks a member",
    async (edit) => {
      for (const type of fallbacks) expect(await overStored(type, old, { ...old, ...edit })).toBe(REJECTED);
    },
  );

  it("stores an edit that completes an object with a fallback", async () => {
    for (const type of fallbacks) expect(await overStored(type, old, { ...old, size: 9 })).toEqual({ ...old, size: 9 });
  });

  const filtered = z.array(z.number()).transform((all) => all.filter((one) => one > 0));

  it.for<[string, unknown, unknown, unknown]>([
    ["keeps a stored element that the validator filters", [0, 1], [0, 1, 2], [0, 1, 2]],
    ["removes the filtered element", [0, 1], [1, 2], [1, 2]],
    ["adds an element that is filtered", [1], [1, 0], [1]],
  ])("stores an edit that %s", async ([, first, edited, expected]) => {
    expect(await overStored(filtered, first, edited)).toEqual(expected);
  });
});

it("calls a sorting validator equally often for one edit of a short and of a long array", async () => {
  const sort = vi.fn((all: { sku: string }[]) => all.toSorted((one, other) => one.sku.localeCompare(other.sku)));
  const type = z.array(z.object({ sku: z.string().toUpperCase() })).transform(sort);
  const callsFor = async (length: number): Promise<number> => {
    const lines = Array.from({ length }, (_, at) => ({ sku: `S${100 + at}` }));
    sort.mockClear();
    expect(await overStored(type, lines, [...lines, { sku: "a" }])).toEqual([{ sku: "A" }, ...lines]);
    return sort.mock.calls.length;
  };
  expect(await callsFor(200)).toBe(await callsFor(5));
});
