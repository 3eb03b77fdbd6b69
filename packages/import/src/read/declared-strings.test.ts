import type { Kinds } from "@concordat/replica";
import * as v from "valibot";
import { describe, expect, it } from "vitest";
import { openImporting, transforming } from "./testing/importing-replica.js";

const KINDS = {
  item: { id: {}, code: { type: "string" }, note: {}, price: {} },
  meter: { id: {}, code: { type: "number" }, note: {} },
} as const;
const ITEMS = { kind: "item", key: "id" };

/** Returns rows that fill the part of a file from which the import is planned. Their last cell is `note`. */
const firstRows = (cells = ""): string =>
  Array.from({ length: 30 }, (_, at) => `r${at};${cells};${"x".repeat(10_000)}\n`).join("");

describe("a column that is declared as a string", () => {
  it("keeps its spelling if its first value comes late", async () => {
    const { load, values } = await openImporting(KINDS);
    await load(`id;code;note\n${firstRows()}a;1.10;\nb;007;\nc;true;\n`, ITEMS);
    expect(await values("code")).toEqual(["007", "1.10", "true"]);
  });

  it("does not decide the decimal separator", async () => {
    const { load } = await openImporting(KINDS);
    await expect(load("id;code;price\na;L;1.250\nb;2.5;3\n", ITEMS)).rejects.toThrow('ambiguous number "1.250"');
  });

  it.each([
    [{}, ["7"]],
    [{ text: ["code"] }, ["7"]],
    [{ null: [""] }, ["7", "NULL"]],
  ])("reads an unquoted NULL with %j", async (options, expected) => {
    const { load, values } = await openImporting(KINDS);
    await load("id;code\na;7\nb;NULL\n", { ...ITEMS, ...options });
    expect(await values("code")).toEqual(expected);
  });

  it("does not match two rows by the key NULL", async () => {
    const { load, values } = await openImporting(KINDS);
    await load("code;note\n1;Tea\nNULL;Ink\n", { kind: "item", key: "code" });
    const { warnings } = await load("code;note\n1;Tea\nNULL;Pen\n", { kind: "item", key: "code", update: false });
    expect(warnings).toEqual([expect.stringContaining('Line 3: The row has no "code"')]);
    expect(await values("note")).toEqual(["Ink", "Pen", "Tea"]);
  });

  it.each([
    ["early", ""],
    ["late", firstRows("4006381333931")],
  ])("rejects a rounded barcode that comes %s, unless --text is given", async (_, before) => {
    const { load, replica, values } = await openImporting(KINDS);
    const file = `id;code;note\n${before}a;4,00638E+12;\n`;
    await expect(load(file, ITEMS)).rejects.toThrow("rounded");
    expect(await replica.count()).toBe(0);
    await load(file, { ...ITEMS, text: ["code"] });
    expect(await values("code")).toContain("4,00638E+12");
  });

  it.each([
    ["early", ""],
    ["late", firstRows("item;1.5")],
  ])("is a number in the rows of another kind, which come %s", async (_, before) => {
    const { content, load } = await openImporting(KINDS);
    await load(`id;kind;code;note\n${before}a;item;1.10;\nb;meter;2.50;\nc;item;007;\n`, { key: "id" });
    expect((await content()).filter(({ note }) => !note).map(({ code }) => code)).toEqual(
      expect.arrayContaining(["1.10", 2.5, "007"]),
    );
  });

  it("leaves the exported numbers of a kind without a declaration unchanged", async () => {
    const { exported, load, replica } = await openImporting({ item: KINDS.item });
    await replica.create({ kind: "item", code: "1.10" });
    await replica.create({ kind: "meter", code: 2.5 });
    expect(await load(await exported("CSV", "comma"), {})).toMatchObject({ unchanged: 2 });
  });

  it("is a string without --kind, if no kind declares another type", async () => {
    const { load, replica, values } = await openImporting({ item: KINDS.item });
    for (const id of ["a", "b"]) await replica.create({ kind: "item", id });
    await load("id;code\na;12\nb;007\n", { key: "id", update: ["code"] });
    expect(await values("code")).toEqual(["007", "12"]);
  });

  it.each([
    ["a list of codes", (value: unknown) => (["10", "07"].includes(value as string) ? value : undefined), ["07", "10"]],
    ["numbers in any form", (value: unknown) => Number(value), [10, 20]],
    ["strings and numbers", (value: unknown) => value, [10, 20]],
  ])("follows a validator that takes %s", async (_, validate, codes) => {
    const { content, load } = await openImporting({ item: { code: { type: transforming(validate) } } } as Kinds);
    await load(`code\n${codes.toReversed().join("\n")}\n`, { kind: "item" });
    expect((await content()).map(({ code }) => code)).toEqual(codes);
  });

  it.each([
    ["an enum", v.picklist(["07", "10"]), "10", "10"],
    ["a union of literals", v.union([v.literal("1.10"), v.literal("1.20")]), "1.10", "1.10"],
    ["a word or a number", v.union([v.literal("none"), v.literal(25)]), "25", 25],
    ["a string or an array", v.union([v.string(), v.array(v.number())]), "[1]", [1]],
    ["a string or an array of other elements", v.union([v.string(), v.array(v.boolean())]), "[1]", "[1]"],
    ["a string or an object", v.union([v.string(), v.object({ a: v.number() })]), '"{""a"":1}"', { a: 1 }],
  ])("follows the validator of %s if the first value comes late", async (_, type, cell, code) => {
    const { content, load } = await openImporting({ item: { code: { type } } } as Kinds);
    await load(`id;code;note\n${firstRows()}a;${cell};\n`, ITEMS);
    expect((await content()).find(({ id }) => id === "a")?.code).toEqual(code);
  });

  it("follows the validator of each property of an object", async () => {
    const type = v.object({ eu: v.picklist(["38", "40"]), cm: v.number(), other: v.unknown() });
    const { content, load } = await openImporting({ item: { size: { type } } } as Kinds);
    await load("size.eu;size.cm;size.other\n38;24;7\n", { kind: "item" });
    expect(await content()).toEqual([{ kind: "item", size: { eu: "38", cm: 24, other: 7 } }]);
  });
});

it("reads NULL as empty in an undeclared column whose stored values are strings", async () => {
  const { load, replica, values } = await openImporting();
  await replica.create({ kind: "item", id: "a", code: "01" });
  await load("id;code\nb;1.10\nc;NULL\n", ITEMS);
  expect(await values("code")).toEqual(["01", "1.10"]);
});

describe("a cell in quotation marks", () => {
  const UUID = "11111111-1111-4111-8111-111111111111";

  it.each([
    ["alone", 'id;title\na;"""Why?"""\n', {}],
    ["with --text", 'id;title\na;"""Why?"""\n', { text: ["title"] }],
    ["after the first rows", `id;title;note\n${firstRows()}a;"""Why?""";\n`, {}],
    ["in a table with UUIDs", `uuid;title\n;Plain\n${UUID};"""Why?"""\n`, {}],
  ])("keeps them %s", async (_, file, options) => {
    const { load, values } = await openImporting();
    await load(file, options);
    expect(await values("title")).toContain('"Why?"');
  });

  it.each([
    ["whole", (line: string) => line],
    ["without exported", (line: string) => line.replace(/,[^,]*$/, "")],
    ["without uuid and exported", (line: string) => line.replace(/^[^,]*,|,[^,]*$/g, "")],
  ])("is a JSON string in an export that is imported %s", async (_, cut) => {
    const [source, target] = [await openImporting(), await openImporting()];
    for (const [mixed, title] of [
      [1, "Plain"],
      ["none", '"Why?"'],
      ["40", "40"],
    ] as const)
      await source.replica.create({ mixed, title });
    await target.load((await source.exported("CSV")).split("\r\n").map(cut).join("\n"), {});
    expect(await target.content()).toEqual(await source.content());
  });
});
