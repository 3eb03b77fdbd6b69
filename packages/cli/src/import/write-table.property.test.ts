import type { Uuid, Value } from "@concordat/crdt";
import type { DecimalSign } from "@concordat/import";
import { tableOf, writeCell } from "@concordat/import";
import { REMOVE } from "@concordat/replica";
import { parse } from "csv-parse/sync";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { nodeUnderTest } from "./testing/node-under-test.js";

const SCHEMA = { groups: { merge: "set" }, address: { merge: "map" } } as const;

const AWKWARD = [
  "",
  "01067",
  "1.10",
  "=1+1",
  "-",
  "@x",
  "+46 70",
  "TRUE",
  "wahr",
  "Mar 1",
  "1/2",
  "5. Mai",
  "NULL",
  "\\N",
];
const TEXTS = [
  ...AWKWARD,
  '"x"',
  "[1]",
  "{}",
  " x ",
  "a;b,c",
  "a\nb",
  "'5",
  "Anna",
  "Müller",
  "1E5",
  "uuid",
  "10:30",
  "5 €",
];

const text = fc.oneof(fc.constantFrom(...TEXTS), fc.string({ unit: "grapheme", maxLength: 6 }));
const scalar: fc.Arbitrary<Value> = fc.oneof(
  text,
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((one) => one + 0),
  fc.boolean(),
  fc.constantFrom<Value>(2n ** 63n, 490154000000000, 0.1 + 0.2, 1e21, 1.5, 1200, new Uint8Array([1, 2])),
);
const names = fc.constantFrom("title", "a.b", "a", "uuid", "5", "=x", "attributes", "createdAt", "größe");
const value: fc.Arbitrary<Value> = fc.oneof(
  { weight: 4, arbitrary: scalar },
  fc.array(scalar, { maxLength: 3 }),
  fc.dictionary(fc.constantFrom("town", "b", "x.y"), scalar, { maxKeys: 2, noNullPrototype: true }),
);
const entry = fc
  .tuple(
    fc.dictionary(names, value, { maxKeys: 4, noNullPrototype: true }),
    fc.record(
      {
        groups: fc.uniqueArray(text, { minLength: 1, maxLength: 2 }),
        address: fc.dictionary(fc.constantFrom("town", "zip"), text, { minKeys: 1, noNullPrototype: true }),
      },
      { requiredKeys: [], noNullPrototype: true },
    ),
  )
  .map(([some, known]) => ({ ...some, ...known }));

/** Simulates a spreadsheet that saves a CSV file after reinterpreting formulas, numbers, dates and booleans. */
const throughSpreadsheet = (table: string, decimal: DecimalSign): string => {
  const rows = parse(table, { bom: true, delimiter: decimal === "comma" ? ";" : "," }) as string[][];
  const shown = (cell: string): string => {
    if (/^[=+@-](?!\d)/.test(cell)) return "#NAME?";
    const digits = decimal === "comma" ? cell.replace(",", ".") : cell;
    if (/^[-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i.test(digits)) {
      const number = Number(Number(digits).toPrecision(11));
      return decimal === "comma" ? String(number).replace(".", ",") : String(number);
    }
    if (/^\d[\d\s./:-]*$|^\p{L}{3,9}\.? \d+$/u.test(cell)) return "01.03.2024";
    return /^(?:true|false)$/i.test(cell) ? cell.toUpperCase() : cell.trim();
  };
  return rows
    .map((row) => row.map((cell) => `"${shown(cell).replaceAll('"', '""')}"`).join(decimal === "comma" ? ";" : ","))
    .join("\r\n");
};

it("a CSV export round-trips through import, even after a spreadsheet has saved it", async () => {
  await fc.assert(
    fc.property(
      fc.array(entry, { minLength: 1, maxLength: 4 }),
      fc.constantFrom("point", "comma"),
      fc.boolean(),
      async (entries, decimal, isSaved) => {
        const { replica, import: importTable, exported } = await nodeUnderTest(SCHEMA);
        for (const one of entries) await replica.create(one);
        const before = await exported();
        const lines = async function* () {
          yield Buffer.from(before);
        };
        const pieces: Uint8Array[] = [];
        for await (const piece of tableOf(lines, decimal)) pieces.push(piece);
        const table = Buffer.concat(pieces).toString();
        for (const cell of (
          parse(table, { bom: true, delimiter: decimal === "comma" ? ";" : "," }) as string[][]
        ).flat())
          expect(cell).not.toMatch(/^[=+@]|^-\D/);
        await importTable(Buffer.from(isSaved ? throughSpreadsheet(table, decimal) : table));
        expect(await exported(), table).toBe(before);
      },
    ),
  );
});

it("no exported cell or header becomes a formula at another separator, and the export imports unchanged", async () => {
  const pieces = fc.constantFrom(..."a1,;|=+-@ \t\n\r\"'\\]");
  const risky = fc.array(pieces, { minLength: 1, maxLength: 8 }).map((all) => all.join(""));
  const values = fc.oneof(risky, fc.array(fc.oneof(risky, fc.integer({ min: -9, max: 9 })), { minLength: 1 }));
  const attributes = fc.dictionary(
    risky.map((name) => `n${name}x`),
    values,
    { minKeys: 1, maxKeys: 4, noNullPrototype: true },
  );
  const known = { "a;=1+1;x": "a;=1+1;", list: ["a", "=1+1,", -2], lines: "a\n@b" };
  await fc.assert(
    fc.property(attributes, fc.constantFrom("point", "comma"), async (given, decimal) => {
      const { replica, import: importTable, exported } = await nodeUnderTest({});
      await replica.create(given);
      const before = await exported();
      const chunks: Uint8Array[] = [];
      for await (const chunk of tableOf(() => ReadableStream.from([Buffer.from(before)]), decimal)) chunks.push(chunk);
      const table = Buffer.concat(chunks).toString();
      for (const field of table.split(/[,;|\t\r\n]/))
        expect(field, table).not.toMatch(/^\s*"{0,2}\s*(?:[=+@]|-(?!\d+(?:$|\])))/);
      await importTable(Buffer.from(table));
      expect(await exported(), table).toBe(before);
    }),
    {
      examples: [
        [known, "point"],
        [known, "comma"],
      ],
    },
  );
});

it("a map with different keys in each entry is exported as one column and round-trips", async () => {
  const { replica, import: importTable, exported } = await nodeUnderTest(SCHEMA);
  const attributes = async () => (await replica.list()).entries.map((one) => one.attributes);
  for (let index = 0; index < 30; index += 1) {
    const members = { [`S${index}`]: "phone", [`T${index}.x`]: index };
    await replica.create({ address: members, devices: members, home: { town: "Lund", zip: String(index) } });
  }
  const before = await attributes();
  const all = Buffer.from(await exported());
  const lines = () => ReadableStream.from([all]);
  const pieces: Uint8Array[] = [];
  for await (const piece of tableOf(lines, "point")) pieces.push(piece);
  const table = Buffer.concat(pieces);
  expect(table.toString().split("\r\n", 1)).toEqual(["\ufeffuuid,address,devices,home.town,home.zip,exported"]);
  for (const { uuid } of (await replica.list()).entries.slice(0, 10)) await replica.modify(uuid, { devices: REMOVE });
  await importTable(table, { replace: true });
  expect(await attributes()).toEqual(before);
});

it("editing a cell changes only that attribute, and clearing a cell removes the attribute", async () => {
  const { replica, import: importTable } = await nodeUnderTest(SCHEMA);
  const uuid = (await replica.create({ name: "Anna", phone: "046 1", town: "Lund", groups: ["staff"] })) as Uuid;
  await importTable(Buffer.from(`uuid,phone,town\n${uuid},046 2,\n`), { applyEdits: true });
  expect((await replica.get(uuid))?.attributes).toEqual({ name: "Anna", phone: "046 2", groups: ["staff"] });
});

it("importing an edited CSV export writes only the edits and keeps concurrent changes", async () => {
  const { replica, import: importTable, exported } = await nodeUnderTest(SCHEMA);
  const [anna, ben, carl] = (await Promise.all(
    ["Anna", "Ben", "Carl"].map((name) => replica.create({ name, phone: "1", home: { town: "Lund", zip: "2" } })),
  )) as [Uuid, Uuid, Uuid];
  const all = Buffer.from(await exported());
  const pieces: Uint8Array[] = [];
  for await (const piece of tableOf(() => ReadableStream.from([all]), "point")) pieces.push(piece);
  await replica.modify(ben, { phone: "9", home: { town: "Oslo", zip: "2" } });
  await replica.modify(anna, { phone: "8" });
  await replica.delete(carl);
  const [names = [], ...rows] = parse(Buffer.concat(pieces), { bom: true }) as string[][];
  const edit = (name: string, column: string, cell: string): void => {
    const row = rows.find((one) => one[names.indexOf("name")] === name) as string[];
    row[names.indexOf(column)] = cell;
  };
  edit("Anna", "phone", '"7"');
  edit("Anna", "home.town", "Malmö");
  edit("Carl", "phone", '"7"');
  const quoted = (row: string[]): string => row.map((cell) => `"${cell.replaceAll('"', '""')}"`).join();
  const { counts, examples } = await importTable(Buffer.from([names, ...rows].map(quoted).join("\n")), {
    keepChanges: true,
  });
  expect(counts).toMatchObject({ changed: 1, kept: 1, deleted: 1 });
  expect(examples.kept).toContainEqual(expect.objectContaining({ name: "phone", here: "8" }));
  expect((await replica.get(anna))?.attributes).toEqual({
    name: "Anna",
    phone: "8",
    home: { town: "Malmö", zip: "2" },
  });
  expect((await replica.get(ben))?.attributes).toEqual({ name: "Ben", phone: "9", home: { town: "Oslo", zip: "2" } });
});

it("rejects a row whose `exported` column was overwritten", async () => {
  const { replica, import: importTable } = await nodeUnderTest(SCHEMA);
  const [anna, ben] = [await replica.create({ town: "Oslo" }), await replica.create({ town: "Oslo" })];
  const importing = importTable(Buffer.from(`uuid,town,exported\n${anna},Lund,done\n${ben},Oslo,e 1a2b3c\n`));
  await expect(importing).rejects.toThrow(/line 2 .*must be left unchanged/);
  expect((await replica.get(anna))?.attributes).toEqual({ town: "Oslo" });
});

it("a string that a spreadsheet truncated is not imported as an edit", async () => {
  const { replica, import: importTable, exported } = await nodeUnderTest(SCHEMA);
  const contract = "x".repeat(40_000);
  const uuid = await replica.create({ contract });
  const all = Buffer.from(await exported());
  let table = "";
  for await (const piece of tableOf(() => ReadableStream.from([all]), "point")) table += Buffer.from(piece);
  expect((await importTable(Buffer.from(table.replace(contract, contract.slice(0, 32_767))))).counts.kept).toBe(1);
  expect((await replica.get(uuid))?.attributes).toEqual({ contract });
});

it.each([
  [0.125, "0.1250"],
  [1234.567, "1234.5670"],
  [-1.234, "-1.2340"],
  [123456789.125, '{"$double":"123456789.125"}'],
])("exports %d as %s, which a spreadsheet neither misreads nor shortens", (number, cell) => {
  expect(writeCell(number, new Set(["number"]), "point")).toBe(cell);
});

it.each([
  ["point", 0],
  ["comma", 0],
  ["point", 1_500],
  ["comma", 1_500],
] as const)(
  "an export with a decimal %s imports without flags if its first decimals come after %i rows",
  async (decimal, count) => {
    const entries = [...Array.from({ length: count }, () => 1), 1.125, 12.202].map((kg) => ({
      uuid: crypto.randomUUID() as Uuid,
      attributes: { kg, note: "x".repeat(1_000) },
    }));
    const all = Buffer.from(entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
    let table = "";
    for await (const piece of tableOf(() => ReadableStream.from([all]), decimal)) table += Buffer.from(piece);
    const { replica, import: importTable } = await nodeUnderTest(SCHEMA);
    // A spreadsheet drops the fourth decimal when it saves the file.
    await importTable(Buffer.from(table.replace(/(?<=[,;]\d+[.,]\d{3})0/g, "")));
    for (const { uuid, attributes } of entries.slice(-2))
      expect((await replica.get(uuid))?.attributes).toEqual(attributes);
  },
);

it.each([
  ["point", ","],
  ["comma", "."],
] as const)(
  "the padded numbers of an export with a decimal %s do not decide how an edited cell is read",
  async (decimal, typedSign) => {
    const { replica, import: importTable, exported } = await nodeUnderTest(SCHEMA);
    const uuids = [await replica.create({ kg: 1.125 }), await replica.create({ kg: 777_777 })];
    const all = Buffer.from(await exported());
    let table = "";
    for await (const piece of tableOf(() => ReadableStream.from([all]), decimal)) table += Buffer.from(piece);
    const type = (decimals: string) =>
      importTable(Buffer.from(table.replace(/(?<=[,;])777777/, `"3${typedSign}${decimals}"`)));
    await expect(type("625")).rejects.toThrow("ambiguous");
    await type("5");
    expect(await Promise.all(uuids.map(async (uuid) => (await replica.get(uuid))?.attributes.kg))).toEqual([
      1.125, 3.5,
    ]);
  },
);

describe.each([
  ["point", ","],
  ["comma", "."],
] as const)("an export with a decimal %s whose padding a spreadsheet has dropped", (decimal, otherSign) => {
  /** Exports one entry, replaces a cell with `typed`, and returns the entry's attributes after the import. */
  const editCell = async (attributes: Record<string, number>, cell: RegExp, typed: string) => {
    const { replica, import: importTable, exported } = await nodeUnderTest(SCHEMA);
    const uuid = await replica.create(attributes);
    const all = Buffer.from(await exported());
    let table = "";
    for await (const piece of tableOf(() => ReadableStream.from([all]), decimal)) table += Buffer.from(piece);
    await importTable(Buffer.from(table.replace(/(?<=[,;]\d[.,]\d{3})0/g, "").replace(cell, `"${typed}"`)));
    return (await replica.get(uuid))?.attributes;
  };

  it("keeps its unedited numbers if another cell is typed with the other separator", async () => {
    const attributes = await editCell({ kg: 1.125, litres: 777_777 }, /(?<=[,;])777777/, `12${otherSign}50`);
    expect(attributes).toEqual({ kg: 1.125, litres: 12.5 });
  });

  it.each([0.125, 1.125])(
    "is rejected if an edited number could have the separator of %d or of another edit",
    async (kg) => {
      const [separator, ownSign] = decimal === "comma" ? [";", ","] : [",", "."];
      const typed = `2${ownSign}375"${separator}"12${otherSign}50`;
      const edit = editCell({ kg, litres: 777_777, metres: 888_888 }, /(?<=[,;])777777.888888/, typed);
      await expect(edit).rejects.toThrow(/ambiguous|decimal/);
    },
  );

  it("is rejected if its unedited numbers seem to have both separators", async () => {
    const edit = editCell({ kg: 1.125, litres: 2.375 }, /(?<=[,;])2[.,]375/, `2${otherSign}375`);
    await expect(edit).rejects.toThrow("ambiguous");
  });

  it("is rejected if a number is typed again with the other separator", async () => {
    const edit = editCell({ kg: 1.125, litres: 0.5 }, /(?<=[,;])1[.,]125/, `1${otherSign}125`);
    await expect(edit).rejects.toThrow("ambiguous");
  });
});
