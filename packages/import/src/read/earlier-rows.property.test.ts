// Imports a file without a key several times, with different declarations and flags. Each import must either stop
// without writing, or leave one entry for each row, with the values of the latest reading.
import { type AttributeSchema, notesIn, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { forgetImports } from "../write/import-runs.js";
import { undoImport } from "../write/undo-import.js";
import type { FileImportOptions } from "./import-file.js";
import type { ImportOptions } from "./import-options.js";
import { openImporting } from "./testing/importing-replica.js";

interface Setting {
  readonly flags?: FileImportOptions;
  readonly declared?: Readonly<Record<string, AttributeSchema>>;
}

/** Few values exist, so that no column looks like a key, and some rows are identical in only one reading. */
const CELLS = {
  item: ["Thé", "N/A", "", "NULL"],
  price: ["$4", "$12"],
  "size.grams": ["1.250", "2.500"],
  code: ["7", "NULL", "0"],
  day: ["03/04/2026", "NULL"],
  at: ["2026-04-03 00:00:00"],
  paid: ["t", "f"],
  scan: ["\\x00ff"],
  to: ["7", "NULL"],
};
const NAMES = Object.keys(CELLS);

/** The type makes this list fail to compile if a new option for CSV files is missing. */
const FLAGS: Record<Exclude<keyof ImportOptions, "kind" | "bare" | "rows"> | "encoding", readonly Setting[]> = {
  columns: [{ flags: { columns: ["Item", ...NAMES.slice(1)] } }],
  date: [{ flags: { date: ["day=DD/MM/YYYY"] } }, { flags: { date: ["day=MM/DD/YYYY"] } }],
  decimal: [{ flags: { decimal: "comma" } }],
  encoding: [{ flags: { encoding: "windows-1251" } }],
  null: [["N/A", "NULL"], ["item=N/A"], ["code=0"]].map((markers) => ({ flags: { null: markers } })),
  reference: [{ flags: { reference: ["to=customer.id"] } }],
  separator: [{ flags: { separator: "^" } }],
  text: ["item", "price", "code"].map((name) => ({ flags: { text: [name] } })),
  timeZone: ["UTC", "Asia/Tokyo"].map((timeZone) => ({ flags: { timeZone }, declared: { at: { type: "date" } } })),
};
const PRICE: Setting = { declared: { price: { type: "number" } } };
const SETTINGS: readonly Setting[] = [
  ...Object.values(FLAGS).flat(),
  PRICE,
  { declared: { price: { type: "integer" } } },
  { declared: { code: { type: "string" } } },
  { declared: { paid: { type: "boolean" } } },
  { declared: { paid: { merge: "set" } } },
  { declared: { code: { merge: "counter" } } },
  { declared: { scan: { type: "bytes" } } },
  { declared: { at: { type: "string", format: "day" } } },
  { declared: { "size.grams": { type: "number" } } },
  { flags: { key: false } },
];

/** Returns a function that reopens one database with the declarations of some settings. */
const createDatabase = () => {
  const storage = memoryStorage();
  let last: Replica | undefined;
  return async (...settings: readonly Setting[]) => {
    await last?.close();
    const line = Object.assign({}, ...settings.map(({ declared }) => declared));
    const { load, replica, values } = await openImporting({ line, customer: { id: {} } }, storage);
    if (!last) await replica.create({ kind: "customer", id: 7 });
    last = replica;
    const flags = Object.assign(
      { kind: "line", decimal: "point", encoding: "windows-1252" },
      ...settings.map((one) => one.flags),
    );
    return {
      replica,
      values,
      load: (text: string, more?: FileImportOptions) => load(Buffer.from(text, "latin1"), { ...flags, ...more }),
    };
  };
};

const anyRow = fc.tuple(...Object.values(CELLS).map((cells) => fc.constantFrom(...cells))).map((row) => row.join(";"));

/** Imports a file once for each step. The file grows by the rows of each step. */
const expectOneEntryPerRow = async (steps: readonly (readonly [readonly Setting[], readonly string[]])[]) => {
  const open = createDatabase();
  const rows: string[] = [];
  for (const [settings, added] of steps) {
    rows.unshift(...added);
    const file = [NAMES.join(";"), ...rows, ""].join("\n");
    const { load, replica, values } = await open(...settings);
    const before = (await replica.list()).entries;
    const result = await load(file).catch(async (error: unknown) => {
      expect(error).toMatchObject({ remedy: expect.any(String) });
      expect((await replica.list()).entries).toEqual(before);
    });
    if (!result) continue;
    expect(await replica.count()).toBe(rows.length + 1);
    const fresh = await createDatabase()(...settings);
    await fresh.load(file);
    const compared = ["price", "item", "day", "at", "paid"] as const;
    expect(await values(...compared)).toEqual(await fresh.values(...compared));
    await fresh.replica.close();
  }
};

it.for(SETTINGS)("adding or removing %j never doubles a row", async (setting) => {
  const rows = await fc.sample(anyRow, { seed: 1, numRuns: 12 });
  for (const order of [
    [[], [setting], []],
    [[setting], [], [setting]],
  ])
    await expectOneEntryPerRow(order.map((settings, at) => [settings, at === 0 ? rows : []]));
});

it("no sequence of declarations and flags doubles a row of a growing file", async () => {
  const anyStep = fc.tuple(fc.subarray([...SETTINGS], { maxLength: 3 }), fc.array(anyRow, { minLength: 1 }));
  await fc.assert(fc.property(fc.array(anyStep, { minLength: 2, maxLength: 4 }), expectOneEntryPerRow));
});

it("rows that are identical in only some readings are neither doubled nor lost", async () => {
  const similarRow = fc
    .tuple(fc.constantFrom("N/A", ""), fc.constantFrom("0", ""))
    .map(([item, code]) => `${item};$4;1;${code};;;t;;`);
  const anyStep = fc.tuple(fc.subarray([...FLAGS.null, PRICE]), fc.array(similarRow, { maxLength: 3 }));
  await fc.assert(fc.property(fc.array(anyStep, { minLength: 2, maxLength: 4 }), expectOneEntryPerRow));
});

const LINES = "receipt,item,price\n1,Tea,$4.80\n1,Cake,$3.50\n2,Tea,$4.80\n2,Cake,$3.50\n";

it("a declared price updates the rows of an expired import, keeps later changes, and can be undone", async () => {
  const open = createDatabase();
  const first = await open();
  await first.load(LINES);
  await forgetImports(first.replica, Number.MAX_SAFE_INTEGER);
  for (const { uuid, attributes } of (await first.replica.list()).entries)
    if (attributes.receipt === 2)
      await (attributes.item === "Tea" ? first.replica.modify(uuid, { item: "Chai" }) : first.replica.delete(uuid));
  const { load, values } = await open(PRICE);
  expect(await load(LINES, { dryRun: true })).toMatchObject({ created: 0, updated: 3 });
  const { id } = await load(LINES);
  expect(await values("item", "price")).toEqual(["Cake 3.5", "Chai 4.8", "Tea 4.8"]);
  const undeclared = await open();
  if (id) await undoImport(undeclared.replica, id);
  expect(await undeclared.values("price")).toEqual(["$3.50", "$4.80", "$4.80"]);
});

it.for<Setting>([PRICE, { flags: { null: ["item=Tea"] } }, { flags: { null: ["Tea"] } }])(
  "stops at %j if the node has no record of the earlier reading, and updates the rows with --replace",
  async (setting) => {
    const open = createDatabase();
    await (await open()).load(LINES);
    const { load, replica } = await open(setting);
    await replica.transact(async (tx) => {
      for await (const [name] of notesIn(tx).list("reading ")) notesIn(tx).write(name, undefined);
    });
    await expect(load(LINES)).rejects.toMatchObject({ remedy: expect.stringContaining("--replace") });
    expect(await load(LINES, { replace: true })).toMatchObject({ created: 0 });
    expect(await load(`${LINES}1,Tea,$3.50\n`)).toMatchObject({ created: 1, unchanged: 4 });
  },
);

it.for(["undo", "restart"])("stops at renamed columns, and continues after the advised %s", async (remedy) => {
  const { load, replica } = await createDatabase()();
  const { id } = await load("1,2\n1,2\n", { columns: ["a", "b"] });
  const renamed = { columns: ["c", "d"] };
  await expect(load("1,2\n1,2\n", renamed)).rejects.toMatchObject({ remedy: expect.stringContaining(`--${remedy}`) });
  if (id && remedy === "undo") await undoImport(replica, id);
  expect(await load("1,2\n1,2\n", { ...renamed, restart: remedy === "restart" })).toMatchObject({ created: 2 });
});

it.for<readonly [string, FileImportOptions, Setting]>([
  ['[{"item":"Thé"},{"item":"Thé"}]', { bare: true }, { flags: { encoding: "windows-1251" } }],
  ["dn: a\nitem: Tea\n\ndn: b\nitem: Tea\n", { key: false }, { declared: { item: { merge: "set" } } }],
])("recognizes the rows of %j in another reading", async ([file, flags, setting]) => {
  const open = createDatabase();
  await (await open()).load(file, flags);
  expect(await (await open(setting)).load(file, flags)).toMatchObject({ created: 0 });
});

it("stops at another path into the same JSON rows, but imports another array of the file", async () => {
  const { load } = await createDatabase()();
  const file = '{"sales":[{"doc":{"item":"Tea"}}],"returns":[{"item":"Jam"}]}';
  await load(file, { rows: "sales" });
  await expect(load(file, { rows: "sales.doc" })).rejects.toMatchObject({ code: "import_stopped" });
  expect(await load(file, { rows: "returns" })).toMatchObject({ created: 1 });
});
