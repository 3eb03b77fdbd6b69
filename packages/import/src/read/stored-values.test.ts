import { type Kinds, REMOVE, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it } from "vitest";
import { undoImport } from "../write/import-runs.js";
import { openImporting, transforming } from "./testing/importing-replica.js";

/** Takes a number below 100 for euros, and any other number for cents, so that a second call changes nothing. */
const toCents = (amount: unknown) =>
  typeof amount === "number" ? Math.round(amount < 100 ? amount * 100 : amount) : undefined;
const CENTS = transforming(toCents);
const LOWER = transforming((text: string) => text.trim().toLowerCase());
const ESCAPED = transforming((text: string) => text.replace(/&(?!amp;)/g, "&amp;"));
const OFFER = transforming(({ label, price }: { label?: string; price?: number }) =>
  label === undefined || price === undefined ? undefined : { label: label.trim(), price: toCents(price) },
);

const KINDS: Kinds = {
  product: {
    sku: { type: "string", unique: true },
    price: { type: CENTS },
    kilos: { type: transforming((grams: number) => (grams < 1_000 ? grams : Math.round(grams / 1_000))) },
    email: { type: LOWER },
    tags: { type: ESCAPED, merge: "set" },
    prices: { type: CENTS, merge: "map" },
    offer: { type: OFFER },
  },
};
const TEA = {
  ...{ kind: "product", sku: "T1", price: 4.8, kilos: 5_000, email: "a@example.com" },
  ...{ tags: ["R&D"], prices: { small: 2.5 }, offer: { label: "Spring", price: 3 } },
};
const BY_SKU = { kind: "product", key: "sku" };

const openShop = async (settings = {}) => {
  const shop = await openImporting(KINDS, memoryStorage(), settings);
  const tea = await shop.replica.create(TEA);
  return { ...shop, tea, before: await shop.content() };
};

describe.for(["CSV", "NDJSON"] as const)("an export as %s", (format) => {
  it("imports into an empty database as it was exported", async () => {
    const [shop, empty] = [await openShop(), await openImporting(KINDS)];
    await empty.load(await shop.exported(format), {});
    expect(await empty.content()).toEqual(shop.before);
  });

  it("regains no initial value except the area and a required one", async () => {
    const text = { type: "string", initial: "new" } as const;
    const kinds: Kinds = { task: { area: text, status: text, stage: { ...text, required: true } } };
    const [source, empty] = [await openImporting({ task: {} }), await openImporting(kinds)];
    await source.replica.create({ kind: "task", title: "Old" });
    await empty.load(await source.exported(format), {});
    await empty.load("title\nAdded\n", { kind: "task", key: false });
    expect(await empty.values("title", "area", "stage", "status")).toEqual(["Added new new new", "Old new new "]);
  });

  it("keeps an empty key of a map or an object", async () => {
    const [shop, empty] = [await openShop(), await openImporting(KINDS)];
    await shop.replica.create({ kind: "product", prices: { "": 1, large: 2 }, extra: { a: { "": { b: 1 } } } });
    await empty.load(await shop.exported(format), {});
    expect(await empty.content()).toEqual(await shop.content());
  });

  it("is undone without history even if a counter has many digits", async () => {
    const kinds: Kinds = { disk: { bytes: { merge: "counter" } } };
    const [source, empty] = [await openImporting(kinds), await openImporting(kinds)];
    await source.replica.create({ kind: "disk", bytes: 2 ** 40 });
    const { id } = await empty.load(await source.exported(format), {});
    await undoImport(empty.replica, id as Uuid);
    expect(await empty.content()).toEqual([]);
  });

  it("reverts its entries to the stored values", async () => {
    const { before, content, exported, load, replica, tea } = await openShop();
    const file = await exported(format);
    await replica.modify(tea, { price: 9, kilos: 9_000, tags: ["x"], prices: { small: 1 }, offer: REMOVE });
    await load(file, { replace: true });
    expect(await content()).toEqual(before);
  });

  it("has its edited cells transformed", async () => {
    const { before, content, exported, load } = await openShop();
    const file = (await exported(format))
      .replace(/(?<=[,:])480\b/, "490")
      .replace(/(?<=[,:])5(?=,)/, "6")
      .replace("a@example", "B@Example")
      .replace("Spring", format === "CSV" ? '"""Autumn """' : "Autumn ");
    await load(file, {});
    const edits = { price: 490, kilos: 6, email: "b@example.com", offer: { label: "Autumn", price: 300 } };
    expect(await content()).toEqual([{ ...before[0], ...edits }]);
  });

  it("has its edited cells validated", async () => {
    const { before, content, exported, load } = await openShop();
    const file = (await exported(format)).replace(/(?<=[,:])480\b/, "[1]");
    await expect(load(file, {})).rejects.toMatchObject({ message: expect.stringContaining("price") });
    expect(await content()).toEqual(before);
  });

  it("keeps its units in a copied row without a UUID", async () => {
    const { exported, load, tea, values } = await openShop();
    const file = (await exported(format)).replace(format === "CSV" ? tea : `"uuid":"${tea}",`, "").replace("T1", "T2");
    await load(file, {});
    expect(await values("sku", "price")).toEqual(["T1 480", "T2 480"]);
  });

  it("has an added row transformed", async () => {
    const { exported, load, replica, values } = await openImporting(KINDS);
    await replica.create({ kind: "product", price: 4.8, email: "a@example.com" });
    const added = { email: "B@example.com", kind: "product", price: 6.5 };
    const file = await exported(format);
    const header = file.split("\r\n", 1)[0]?.split(",") ?? [];
    const row =
      format === "CSV" ? header.map((name) => Object(added)[name]).join() : JSON.stringify({ attributes: added });
    await load(`${file}${row}\n`, { key: false });
    expect(await values("price", "email")).toEqual(["480 a@example.com", "650 b@example.com"]);
  });
});

it("converts a row that has a UUID but no marks of an export, except for the values that the entry has", async () => {
  const { load, tea, values } = await openShop();
  await load(`uuid,price,kilos\n${tea},480,7000\n`, { applyEdits: true });
  expect(await values("price", "kilos")).toEqual(["480 7"]);
  await load(JSON.stringify({ uuid: tea, attributes: { kind: "product", price: 5 } }), { applyEdits: true });
  expect(await values("price")).toEqual(["500"]);
});

it.for([true, false])("an undo restores the stored values (history: %s)", async (history) => {
  const { before, content, load, replica } = await openShop({ history });
  const { id } = await load("sku,price,kilos,tags,prices.small,offer.price\nT1,9,9000,Q&A,7,8\n", {
    ...BY_SKU,
    update: ["price", "kilos", "tags", "prices", "offer"],
  });
  expect(await content()).toMatchObject([
    {
      price: 900,
      kilos: 9,
      tags: ["Q&amp;A"],
      prices: { small: 700 },
      offer: { label: "Spring", price: 800 },
    },
  ]);
  await undoImport(replica, id as Uuid);
  expect(await content()).toEqual(before);
});

const editionWith = (price: number, email: string, tag: string): string =>
  `sku,price,email,tags,prices.small,offer.label,offer.price\nT1,${price},${email},${tag},${price},Sale,${price}\n`;
const FIRST = editionWith(4.8, "Ada@Example.com", "R&D");
const SECOND = editionWith(5, "Lovelace@Example.com", "Q&A");

describe("a list that was imported", () => {
  const openImported = async () => {
    const shop = await openImporting(KINDS);
    await shop.load(FIRST, BY_SKU);
    const uuid = (await shop.replica.list()).entries[0]?.uuid as Uuid;
    const previous = await shop.edition(FIRST);
    return { ...shop, uuid, load: (text: string, options: object) => shop.load(text, { ...options, previous }) };
  };

  it("is unchanged in a second import", async () => {
    expect(await (await openImported()).load(FIRST, BY_SKU)).toMatchObject({ unchanged: 1 });
  });

  it("is updated by the next edition", async () => {
    const [{ content, load }, fresh] = [await openImported(), await openImporting(KINDS)];
    await fresh.load(SECOND, BY_SKU);
    expect(await load(SECOND, BY_SKU)).toMatchObject({ updated: 1 });
    expect(await content()).toEqual(await fresh.content());
  });

  it("does not overwrite the changes in the database", async () => {
    const { content, load, replica, uuid } = await openImported();
    await replica.modify(uuid, { price: 7, email: REMOVE, tags: [] });
    const edited = await content();
    expect(await load(FIRST, BY_SKU)).toMatchObject({ skipped: { changed: 1 } });
    expect(await content()).toEqual(edited);
    await load(SECOND, { ...BY_SKU, keepChanges: true });
    expect(await content()).toMatchObject([{ price: 700, prices: { small: 500 } }]);
  });
});

describe("a key that a validator changes", () => {
  const open = (type: ReturnType<typeof transforming>) => openImporting({ order: { id: { type, unique: true } } });
  const PREFIXED = transforming((id: string) => (id.startsWith("INV-") ? id : `INV-${id}`));
  const ORDERS = { kind: "order", key: "id" };

  it.for([
    [LOWER, "Ab", "aB", "ab"],
    [PREFIXED, "a", "a", "INV-a"],
    [PREFIXED, "a", "INV-a", "INV-a"],
  ] as const)("finds its entry again (%#)", async ([type, first, second, stored]) => {
    const { load, values } = await open(type);
    await load(`id,state\n${first},open\n`, ORDERS);
    await load(`id,state\n${second},paid\n`, { ...ORDERS, update: ["state"] });
    expect(await values("id", "state")).toEqual([`${stored} paid`]);
  });

  it("does not restore a deleted entry", async () => {
    const { load, replica } = await open(LOWER);
    await load("id,state,buyer\nAb,open,Ada\n", ORDERS);
    await replica.delete((await replica.list()).entries[0]?.uuid as Uuid);
    expect(await load("id,state,buyer\naB,open,Ada\n", ORDERS)).toMatchObject({ skipped: { deleted: 1 } });
  });

  it("can be the target of a foreign key", async () => {
    const { links, load } = await open(LOWER);
    await load("id,state\nAb,open\n", ORDERS);
    await load("id,to\n1,Ab\n", { kind: "line", key: "id", reference: ["to=order.id"] });
    expect(await links()).toEqual({ 1: "ab" });
  });
});

describe.for([undefined, OFFER])("a column for one member of an object with a default (%#)", (type) => {
  const kinds: Kinds = {
    product: { sku: { unique: true }, offer: { ...(type && { type }), default: { label: "None", price: 1 } } },
  };

  it.for(["new", "existing"])("keeps the other members in a %s entry", async (entry) => {
    const { content, load, replica } = await openImporting(kinds);
    if (entry === "existing") await replica.create({ kind: "product", sku: "T1" });
    const file = "sku,offer.label,offer.price\nT1,Sale,\n";
    await load(file, { ...BY_SKU, update: ["offer"] });
    expect((await content())[0]?.offer).toEqual({ label: "Sale", price: type ? 100 : 1 });
    expect(await load(file, BY_SKU)).toMatchObject({ unchanged: 1 });
  });
});

describe("0 for a counter without a value", () => {
  const kinds: Kinds = { product: { sku: { type: "string", unique: true }, stock: { merge: "counter" } } };

  it.for([
    ["a key", () => "sku,stock\nT1,0\n", BY_SKU],
    ["a UUID", (uuid: Uuid) => `uuid,stock\n${uuid},0\n`, {}],
    ["a whole entry", (uuid: Uuid) => `{"uuid":"${uuid}","attributes":{"kind":"product","sku":"T1","stock":0}}\n`, {}],
  ] as const)("is stored once by a row with %s", async ([, fileOf, options]) => {
    const { content, load, replica } = await openImporting(kinds);
    const file = fileOf(await replica.create({ kind: "product", sku: "T1" }));
    expect((await load(file, { ...options, update: ["stock"] })).id).toBeDefined();
    expect(await content()).toEqual([{ kind: "product", sku: "T1", stock: 0 }]);
    expect((await load(file, options)).id).toBeUndefined();
  });

  it("is not stored again by an unchanged cell after somebody has removed the counter", async () => {
    const { content, load, replica } = await openImporting(kinds);
    await load("sku,stock\nT1,0\n", BY_SKU);
    for await (const { uuid } of replica.entries()) await replica.modify(uuid, { stock: REMOVE });
    const before = await content();
    expect((await load("sku,stock\nT1,0\n", BY_SKU)).id).toBeUndefined();
    expect(await content()).toEqual(before);
  });
});

describe.for(["CSV", "NDJSON"] as const)("an export as %s in an older application", (format) => {
  type Line = { name: string; status: string };
  const known = ({ name, status }: Line) => ({ name: name.toLowerCase(), status: status === "paid" ? status : "open" });
  const kindsWith = (convert: (line: Line) => unknown): Kinds => ({
    order: {
      line: { type: transforming(convert) },
      bySize: { type: transforming(convert), merge: "map" },
      lines: { type: transforming((lines: Line[]) => lines.map(convert)) },
    },
  });
  const orderWith = (line: object) => ({ kind: "order", line, bySize: { small: line }, lines: [line, line] }) as never;
  const line = { name: "cake", status: "void", note: "no nuts" };

  const open = async () => {
    const [newer, older] = [await openImporting(kindsWith((same) => same)), await openImporting(kindsWith(known))];
    const uuid = await newer.replica.create(orderWith(line));
    return { ...older, uuid, file: await newer.exported(format) };
  };

  it("keeps the newer members and values in an empty database, even next to an edit", async () => {
    const { content, file, load } = await open();
    await load(file.replaceAll("cake", "PIE"), {});
    expect(await content()).toEqual([orderWith({ ...line, name: "pie" })]);
  });

  it("keeps them when it reverts or edits an entry, and rejects an edit that the validator would erase", async () => {
    const { content, exported, file, load, replica, uuid } = await open();
    await load(file, {});
    await replica.modify(uuid, orderWith({ name: "tea", status: "paid" }));
    await load(file, { replace: true });
    expect(await content()).toEqual([orderWith(line)]);
    await load((await exported(format)).replaceAll("cake", "PIE"), {});
    expect(await content()).toEqual([orderWith({ ...line, name: "pie" })]);
    await expect(load((await exported(format)).replaceAll("no nuts", "nuts"), {})).rejects.toThrow("cannot keep");
  });
});

describe.for(["CSV", "NDJSON"] as const)("a validator that converts units, with an export as %s,", (format) => {
  const kinds: Kinds = { product: { price: { type: transforming((euros: number) => euros * 100) } } };
  const open = async () => {
    const shop = await openImporting(kinds);
    await shop.replica.create({ kind: "product", price: 480 }, { transform: "none" });
    return { ...shop, file: await shop.exported(format) };
  };

  it("lets the unedited values through unchanged", async () => {
    const [{ file }, empty] = [await open(), await openImporting(kinds)];
    await empty.load(file, {});
    expect(await empty.values("price")).toEqual(["480"]);
  });

  it("rejects an edited value, and a value in an ordinary row", async () => {
    const { file, load, values } = await open();
    for (const text of [file.replace(/(?<=[,:])480\b/, "5"), "kind,price\nproduct,5\n"])
      await expect(load(text, {})).rejects.toThrow("its own output");
    expect(await values("price")).toEqual(["480"]);
  });
});

it("columns can switch a union away from a default that is not stored", async () => {
  const type = transforming((given: object) => (Object.keys(given).length === 2 ? given : undefined));
  const payment = { type, default: { by: "cash", float: 1 } };
  const { content, load, replica } = await openImporting({ product: { sku: { unique: true }, payment } });
  await replica.create({ kind: "product", sku: "T1" }, { exported: true });
  await load("sku,payment.by,payment.fee\nT1,bank,2\nT2,bank,2\n", { ...BY_SKU, update: ["payment"] });
  expect((await content()).map((one) => one.payment)).toEqual(Array(2).fill({ by: "bank", fee: 2 }));
});

it("an undo without history removes an entry whose creation has stored a default", async () => {
  const { content, load, replica } = await openImporting({ product: { sku: { unique: true }, tax: { default: 19 } } });
  const { id } = await load("sku\nT1\n", BY_SKU);
  expect(await content()).toEqual([{ kind: "product", sku: "T1", tax: 19 }]);
  await undoImport(replica, id as Uuid);
  expect(await content()).toEqual([]);
});
