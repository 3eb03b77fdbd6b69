import { memoryStorage } from "@concordat/storage";
import fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { openReplica, SILENT_LOG } from "../index.js";

const escaped = z.string().transform((text) => text.replaceAll("&", "&amp;"));
const cents = z.number().transform((euros) => euros * 100);
const line = z.object({ text: escaped, quantity: z.number() });

/** Stores `first`, applies `edit` to the stored value, writes the edited value back, and returns the result. */
const afterEdit = async <T>(type: z.ZodType, first: T, edit: (stored: T) => T, merge?: "set"): Promise<unknown> => {
  const replica = await openReplica({
    storage: memoryStorage(),
    log: { ...SILENT_LOG },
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

it("converts an edited member even if converting an unchanged member again would exceed its limit", async () => {
  const limited = z.number().max(1_000).pipe(cents);
  const type = z.object({ price: limited, tip: limited });
  expect(await afterEdit(type, { price: 5, tip: 1 }, (stored) => ({ ...stored, tip: 2 }))).toEqual({
    price: 500,
    tip: 200,
  });
});

const log = { ...SILENT_LOG, warn: vi.fn() };
const warnings = (): string[] => log.warn.mock.calls.flatMap(([, , fields]) => fields?.mistake ?? []);

/** Stores `first` as another version of the application would, and then writes `edited` through `type`. */
const overStored = async (
  type: z.ZodType,
  first: unknown,
  edited: unknown,
  merge = "register",
  strict = false,
): Promise<unknown> => {
  const storage = memoryStorage();
  const open = (type: z.ZodType) =>
    openReplica({ storage, log, strict, kinds: { note: { value: { type, merge: merge as "register" } } } });
  log.warn.mockClear();
  const other = await open(z.unknown());
  const uuid = await other.kinds.note.create({ value: first as never });
  await other.close();
  const replica = await open(type);
  onTestFinished(() => replica.close());
  await replica.kinds.note.modify(uuid, { value: edited as never });
  return (await replica.kinds.note.get(uuid))?.attributes.value;
};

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
    expect(await write(noted(2, "first"))).toEqual(wrap({ quantity: 2 }));
    expect(await write({ quantity: 1 })).toEqual(wrap({ quantity: 1 }));
  });

  it("keeps an unknown member and a converted member while it replaces a value that it rejects", async () => {
    const type = z.object({ size: z.enum(["small"]), price: cents });
    const edited = { size: "small", price: 480, note: "a" };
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

  const ascending = (numbers: number[]) => numbers.toSorted((one, other) => one - other);
  const distinct = z
    .array(cents)
    .min(2)
    .refine((numbers) => new Set(numbers).size === numbers.length);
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
      "sorts, and rejects a lone element",
      distinct.transform(ascending),
      [100, 10_000],
      [100, 10_000, 0.5],
      [50, 100, 10_000],
    ],
    ["reverses", z.array(cents).transform((all) => all.toReversed()), [100, 200], [100, 200, 3], [300, 200, 100]],
    [
      "renames a member",
      migrating,
      { town: "a", zip: "1", note: "n" },
      { town: "b", zip: "1", note: "n" },
      { town: "b", post: "1", note: "n" },
    ],
    [
      "drops unknown elements",
      z.array(z.string()).transform((all) => all.filter((one) => one.length === 1)),
      ["x", "new"],
      ["x", "new", "y", "typo"],
      ["x", "new", "y"],
    ],
    ["has a fallback for an array", z.array(known).catch([]), ["x", "new"], ["x", "new", "y"], ["x", "new", "y"]],
    [
      "has a fallback for an object",
      item.extend({ known }).catch({ quantity: 0, known: "x" }),
      { quantity: 1, known: "new" },
      { quantity: 2, known: "new" },
      { quantity: 2, known: "new" },
    ],
    ["has a fallback that only the edit needs", z.array(known).catch([]), ["x"], ["x", "typo"], []],
    ["has a fallback, if the edit replaces its cause", z.array(known).catch([]), ["new"], ["typo"], []],
    [
      "has a fallback that equals the defaults of a valid stored object",
      z.object({ known, size: z.number().default(10) }).catch({ known: "x", size: 10 }),
      { known: "x" },
      { known: 42, extra: true },
      { known: "x", size: 10 },
    ],
    [
      "has a fallback for an object that still lacks a member",
      item.extend({ known }).catch({ quantity: 0, known: "x" }),
      { quantity: 1 },
      { quantity: 2 },
      { quantity: 2 },
    ],
    [
      "has a fallback for each element",
      z.array(z.object({ known }).catch({ known: "x" })),
      [{ known: "new" }],
      [{ known: "new" }, { extra: true }],
      [{ known: "new" }, { known: "x" }],
    ],
    [
      "rejects the stored variant of a union",
      payment,
      { by: "card", number: "4111", note: "n" },
      { by: "cash", number: "4111", note: "n" },
      { by: "cash", note: "n" },
    ],
    [
      "knows a newer member only from another variant",
      z.array(z.union([item, z.object({ note: z.string() })])),
      [{ quantity: 1, note: "newer" }, { note: "text" }],
      [{ quantity: 2, note: "newer" }, { note: "text" }],
      [{ quantity: 2, note: "newer" }, { note: "text" }],
    ],
  ])("stores an edit through a validator that %s", async ([, type, first, edited, expected]) => {
    expect(await overStored(type, first, edited)).toEqual(expected);
  });

  it("does not validate a large sibling once for each element of a sorted array", async () => {
    const check = vi.fn(() => true);
    const type = z.object({ prices: z.array(cents).transform(ascending), others: z.array(z.number().refine(check)) });
    const numbers = Array.from({ length: 300 }, (_, at) => 100 + at);
    const withPrices = (...prices: number[]) => ({ prices, others: numbers });
    expect(await overStored(type, withPrices(...numbers), withPrices(...numbers, 0.5))).toEqual(
      withPrices(50, ...numbers),
    );
    expect(check.mock.calls.length).toBeLessThan(30 * numbers.length);
  });

  it("warns if a newer value prevents the conversion of an edit", async () => {
    await overStored(z.object({ known, cents }), { known: "new", cents: 100 }, { known: "new", cents: 5 });
    expect(warnings()).toEqual(["unconverted_value"]);
  });

  type Arrange = <Line extends { quantity: number }>(lines: Line[]) => Line[];

  it.for<[string, Arrange]>([
    ["keeps the order", (lines) => lines],
    ["sorts", (lines) => lines.toSorted((one, other) => one.quantity - other.quantity)],
    ["numbers", (lines) => lines.map((one, position) => ({ ...one, position }))],
    ["filters", (lines) => lines.filter(({ quantity }) => quantity > 0)],
  ])("leaves the unedited members with their own elements if the validator %s", async ([, arrange]) => {
    const withTotal = <Line extends { quantity: number }>(one: Line) => ({ ...one, total: one.quantity * 5 });
    const older = item.extend({ price: cents, status: z.enum(["open"]).catch("open"), total: z.number() });
    const type = z.array(older.transform(withTotal)).transform(arrange);
    const stored = fc.record({
      quantity: fc.integer({ min: 1, max: 2 }),
      price: fc.constantFrom(1, 100, 10_000),
      status: fc.constantFrom("open", "void"),
      note: fc.constantFrom("a", "b", "c"),
    });
    const edits = fc.array(fc.record({ line: stored.map(withTotal), quantity: fc.nat(2), rank: fc.nat(5) }));
    await fc.assert(
      fc.asyncProperty(edits, async (all) => {
        const first = arrange(all.map(({ line }) => line));
        const kept = all.filter(({ rank }) => rank > 0).sort((one, other) => one.rank - other.rank);
        const edited = kept.map(({ line, quantity }) => ({ ...line, quantity }));
        const result = (await overStored(type, first, edited)) as typeof first;
        const textsOf = (lines: typeof first) => lines.map((one) => Object.entries(one).sort().join()).sort();
        expect(textsOf(result)).toEqual(textsOf(arrange(edited.map(withTotal))));
      }),
    );
  });
});

describe("a strict node whose validator has been tightened", () => {
  const positive = z.number().min(1);
  const lines = z.array(z.object({ text: z.string(), quantity: positive }));
  const lineOf = (quantity: number, text = "tea") => ({ text, quantity });

  it.for<[string, boolean, z.ZodType, unknown, unknown, string?]>([
    ["another invalid number", true, positive, 0, -50],
    ["another invalid member", true, lines, [lineOf(0)], [lineOf(-50)]],
    ["an object that still lacks a member", true, lines, [{ quantity: 1 }], [{ quantity: 2 }]],
    ["another invalid element of a set", true, positive, [0], [-50, 0], "set"],
    ["an edit next to an invalid member", false, lines, [lineOf(1), lineOf(0)], [lineOf(0, "cake")]],
    ["an edit next to an invalid key of a map", false, positive, { a: 0 }, { a: 0, b: 1 }, "map"],
  ])("stores %s (with a warning: %s)", async ([, warns, type, first, edited, merge]) => {
    const stored = await overStored(type, first, edited, merge, true);
    expect(stored).toEqual(merge === "set" ? expect.arrayContaining(edited as unknown[]) : edited);
    expect(warnings().includes("invalid_edit")).toBe(warns);
  });

  const fallback = { theme: "light", size: 12, tags: [], font: null };
  const settings = z
    .object({ theme: z.string(), size: z.number(), tags: z.array(z.string()), font: z.string().nullable() })
    .catch(fallback);
  const old = { theme: "dark", tags: [], font: null };

  it.for<[string, object, object?]>([
    ["keeps the types", { theme: "blue", tags: ["a"], font: "serif" }],
    ["changes a type", { ...old, theme: 7 }, fallback],
    ["writes null for a string", { ...old, theme: null }, fallback],
    ["writes an object for an array", { ...old, tags: {} }, { ...fallback, theme: "dark" }],
    ["removes a member", { tags: [], font: null }, fallback],
    ["adds an unknown member", { ...old, nonsense: true }],
    ["has nothing in common with it", { nonsense: true }, fallback],
  ])("warns if an object with a fallback lacks a member, and its edit %s", async ([, edited, expected = edited]) => {
    expect(await overStored(settings, old, edited, "register", true)).toEqual(expected);
    expect(warnings()).toEqual(["unconverted_value"]);
  });

  it("checks the types even if the edit keeps another member that the fallback erases", async () => {
    const first = { ...old, font: "serif" };
    expect(await overStored(settings, first, { ...first, theme: 7 })).toEqual({ ...fallback, font: "serif" });
  });

  describe("and whose settings have optional, nullable and constrained members", () => {
    const members = {
      theme: z.enum(["light", "dark"]),
      size: z.number().min(8),
      language: z.string().min(2),
      nickname: z.string().optional(),
      font: z.string().nullable(),
      zoom: z.number().catch(1),
      tags: z.array(z.string()),
    };
    const defaults = { theme: "light" as const, size: 12, language: "en", font: "serif", zoom: 1, tags: ["new"] };
    const type = z.object(members).catch(defaults);
    const stored = { theme: "dark", size: 16, font: "mono", zoom: 2, tags: ["a"] };
    const validEdits = [{ size: 18, nickname: "Ann" }, { font: null }, { tags: ["a", "b"] }];
    const invalidEdits = [{ size: 1 }, { theme: "pink" }, { nickname: 7 }, { zoom: "x" }, { tags: ["a", 7] }];

    it.for(validEdits)("stores the valid edit %j", async (edit) => {
      const edited = { ...stored, ...edit };
      expect(await overStored(type, stored, edited)).toEqual(edited);
      const first = { list: [stored, { ...stored, size: 9 }] };
      const inList = { list: [edited, first.list[1]] };
      expect(await overStored(z.object({ list: z.array(type) }), first, inList)).toEqual(inList);
    });

    it.for(invalidEdits)("does not store the invalid edit %j", async (edit) => {
      expect(await overStored(type, stored, { ...stored, ...edit })).not.toMatchObject(edit);
    });

    it("judges each element of an array separately", async () => {
      const edited = [
        { ...stored, nickname: "Ann" },
        { ...stored, size: 1 },
      ];
      expect(await overStored(z.array(type), [stored, stored], edited)).toMatchObject([edited[0], { size: 12 }]);
    });

    it("judges the changed members of an object that also has a newer enum value", async () => {
      const newer = { ...stored, theme: "sepia" };
      expect(await overStored(type, newer, { ...newer, nickname: "Ann" })).toEqual({ ...newer, nickname: "Ann" });
      expect(await overStored(type, newer, { ...newer, nickname: 7 })).not.toHaveProperty("nickname");
      expect(await overStored(type, newer, { ...newer, size: "x" })).toHaveProperty("size", 12);
    });

    it("keeps a valid edit of an inner object that also gets its own fallback", async () => {
      const outerDefaults = { editor: { ...defaults, size: 14 }, version: 1 };
      const outer = z.object({ editor: type, version: z.number() }).catch(outerDefaults);
      const editor = { ...stored, language: "de", theme: "sepia" };
      for (const edit of validEdits) {
        const edited = { editor: { ...editor, ...edit } };
        expect(await overStored(outer, { editor }, edited)).toEqual(edited);
      }
    });

    it("does not store an invalid member that the fallback's variant of a union ignores", async () => {
      const light = z.object({ theme: z.literal("light"), size: z.number(), glare: z.number() });
      const union = z
        .discriminatedUnion("theme", [light, z.object({ ...members, theme: z.literal("dark") })])
        .catch({ theme: "light", size: 12, glare: 1 });
      expect(await overStored(union, stored, { ...stored, size: 18, nickname: 7 })).not.toHaveProperty("nickname");
    });

    it("compares the types if the fallback itself is invalid", async () => {
      const unanswerable = z.object(members).catch({ ...defaults, language: "" });
      expect(await overStored(unanswerable, stored, { ...stored, size: 18 })).toEqual({ ...stored, size: 18 });
      expect(await overStored(unanswerable, stored, { ...stored, size: "x" })).toHaveProperty("size", 12);
    });
  });

  it("does not warn about an edit that completes an object with a fallback", async () => {
    expect(await overStored(settings, old, { ...old, size: 9 })).toEqual({ ...old, size: 9 });
    expect(warnings()).toEqual([]);
  });

  const filtered = z.array(z.number()).transform((all) => all.filter((one) => one > 0));

  it.for<[string, z.ZodType, unknown, unknown, unknown, string[]]>([
    ["keeps a filtered element", filtered, [0, 1], [0, 1, 2], [0, 1, 2], ["kept_element"]],
    [
      "keeps a filtered element in an unedited member",
      z.object({ filtered, count: z.number() }),
      { filtered: [0], count: 1 },
      { filtered: [0], count: 2 },
      { filtered: [0], count: 2 },
      ["kept_element"],
    ],
    ["removes the filtered element", filtered, [0, 1], [1, 2], [1, 2], []],
    ["adds an element that is filtered", filtered, [1], [1, 0], [1], []],
    ["keeps the cause of a fallback", z.array(positive).catch([9]), [0], [0, 1], [0, 1], ["unconverted_value"]],
    [
      "keeps the elements of a filter that looks like a fallback",
      z.array(z.unknown()).transform((all) => all.filter((one) => one === 1)),
      [0, 2],
      [0],
      [0],
      ["unconverted_value", "kept_element"],
    ],
  ])("reports the right mistakes if an edit %s", async ([, type, first, edited, expected, mistakes]) => {
    expect(await overStored(type, first, edited, "register", true)).toEqual(expected);
    expect(warnings()).toEqual(mistakes);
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

it("warns once about a transform that a copy would repeat, and does not reject it under strict", async () => {
  const warn = vi.fn();
  const kinds = { product: { price: { type: cents }, name: { type: z.object({ en: z.string().trim() }) } } };
  const replica = await openReplica({ storage: memoryStorage(), kinds, strict: true, log: { ...SILENT_LOG, warn } });
  onTestFinished(() => replica.close());
  const { product } = replica.kinds;
  const original = await product.get(await product.create({ price: 5, name: { en: " Tea " } }));
  await product.create({ ...original?.attributes });
  expect(warn.mock.calls.map(([, , fields]) => fields)).toEqual([
    { mistake: "repeated_transform", kind: "product", attribute: "price" },
  ]);
});
