import { describe, expect, test } from "vitest";
import { openImporting } from "./testing/importing-replica.js";

const ITEMS = { kind: "item", key: "id" };

const fileOf = (...cells: readonly string[]): string =>
  `id;value\n${cells.map((cell, index) => `r${index};${cell}\n`).join("")}`;

/** Returns the message and the remedy of an import that must fail. */
const failureOf = (importing: Promise<unknown>): Promise<string> =>
  importing.then(
    () => expect.unreachable("The import succeeded."),
    ({ message, remedy }) => `${message} ${remedy}`,
  );

const flagsIn = (text: string): string[] => [...new Set(text.match(/--[a-z]+/g))];

describe("a number in a column of dates", () => {
  test.for([
    ["2025-01-01", "45658"],
    ["2025-01-01 12:00", "45658,5"],
    ["2025-01-01T12:00:00Z", "1735732800"],
    ["31.01.2025", "45688"],
  ] as const)("does not replace %s as %s, unless --text is given", async ([date, number]) => {
    const { load, values } = await openImporting();
    await load(fileOf(date), ITEMS);
    for (const replace of [false, true]) {
      const failure = await failureOf(load(fileOf(number), { ...ITEMS, replace }));
      expect([failure.includes("serial number"), flagsIn(failure)]).toEqual([true, ["--text"]]);
    }
    expect(await values("value")).toEqual([date]);
    await load(fileOf(number), { ...ITEMS, text: ["value"], update: ["value"] });
    expect(await values("value")).toEqual([number]);
  });

  test("stops a first import, in any row", async () => {
    const { load, values } = await openImporting();
    for (const file of [fileOf("2025-01-01", "45659"), fileOf("45659", "2025-01-01")])
      for (const date of [[], ["value=DD/MM/YYYY"]])
        expect(await failureOf(load(file, { ...ITEMS, date }))).toContain("serial number");
    await load(fileOf("2025-01-01", "0"), { ...ITEMS, null: ["value=0"] });
    expect(await values("value")).toEqual(["2025-01-01"]);
  });
});

describe("a declared number", () => {
  const kinds = { item: { value: { type: "number" } }, label: { value: { type: "string" } } } as const;

  test.for([
    [
      ["$9.00", "$1,234.50", "7"],
      [9, 1234.5, 7],
    ],
    [
      ["-£1.50", "£-2", "(£3.25)", "£ (4)"],
      [-1.5, -2, -3.25, -4],
    ],
    [
      ["1.234,50\u00a0€", "-0,99 €"],
      [1234.5, -0.99],
    ],
    [
      ["CHF 1'200.50", "3 CHF"],
      [1200.5, 3],
    ],
    [["R$ 9,90"], [9.9]],
  ] as const)("accepts %j", async ([cells, numbers]) => {
    const { load, values } = await openImporting(kinds);
    await load(fileOf(...cells), ITEMS);
    expect(await values("id", "value")).toEqual(numbers.map((number, index) => `r${index} ${number}`));
  });

  test.for([["$1", "€2"], ["US$1", "2", "CA$3"], ["50¢"], ["-$-1"], ["($1"], ["$5k"], ["12 PCS"]])(
    "rejects a column that starts with %s, and advises no flag",
    async (cells) => {
      const { load, values } = await openImporting(kinds);
      expect(flagsIn(await failureOf(load(fileOf(...cells), ITEMS)))).toEqual([]);
      expect(await values("id")).toEqual([]);
    },
  );

  test("depends on the kind of the rows", async () => {
    const { load, values } = await openImporting(kinds);
    await load("id,kind,value\nr0,item,$1\n", { key: "id" });
    expect(await failureOf(load(fileOf("$2"), { key: "id" }))).toMatch(/^(?!.*--text).*--kind item$/s);
    for (const kind of ["item", "label", "other"]) await load(fileOf("$2"), { ...ITEMS, kind, update: ["value"] });
    expect(await values("kind", "value")).toEqual(["item 2", "label $2", "other $2"]);
  });
});

test.for([
  ["number", ["$1,234"], ["--decimal"], { decimal: "point" }],
  ["integer", ["$1", "n/a"], ["--null"], { null: ["value=n/a"] }],
  ["boolean", ["true", "maybe"], ["--null"], { null: ["value=maybe"] }],
  ["date", ["03/04/2026"], ["--date"], { date: ["value=DD/MM/YYYY"] }],
] as const)("the flag that is advised for a declared %s works", async ([type, cells, flags, options]) => {
  const { load } = await openImporting({ item: { value: { type } } });
  expect(flagsIn(await failureOf(load(fileOf(...cells), ITEMS)))).toEqual(flags);
  expect(await load(fileOf(...cells), { ...ITEMS, ...options })).toMatchObject({ created: cells.length });
});

test("no flag is advised for a word in a column of required numbers", async () => {
  const { load } = await openImporting({ item: { value: { type: "number", required: true } } });
  expect(flagsIn(await failureOf(load(fileOf("1", "n/a"), ITEMS)))).toEqual([]);
});

test.for(["13 Jan 2025", "13-Jan-25", "January 13, 2025", "1/13/25"])(
  "%s does not replace an ISO date",
  async (date) => {
    const { load } = await openImporting();
    await load(fileOf("2025-01-13"), ITEMS);
    expect(flagsIn(await failureOf(load(fileOf(date), ITEMS)))).toEqual(["--text"]);
  },
);
