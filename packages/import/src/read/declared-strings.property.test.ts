// Writes a table as other programs write CSV. Its declared strings look like numbers, dates, booleans and nulls, and
// the import must store every value unchanged.
import type { JsonObject } from "@concordat/json";
import type { Kinds } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { textOf } from "../write/print.js";
import type { FileImportOptions } from "./import-file.js";
import { openImporting, transforming } from "./testing/importing-replica.js";

const LOOKALIKES = [
  ...["0", "-0", "007", "+49", "1.10", "1,10", "2.5", "2,5", "1.250", "1,250", "1 000", "1e3", "１２", "$4", "5%"],
  ...["4006381333931", "012345678905", "12345678901234567890", "192.168.1.1"],
  ...["2026-04-03", "03/04/2026", "20260403", "45658", "24.12", "12:30"],
  ...["true", "FALSE", "WAHR", "FALSCH", "t"],
  ...["NULL", "\\N", "null", "N/A", "NaN"],
  ...['"Quoted"', "[1]", "{}", "Tea"],
];

const anyString = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(...LOOKALIKES) },
  fc.stringMatching(/^[0-9]{1,6}(?:[.,][0-9]{1,3})?$/),
);

interface Declaration {
  readonly rules: object;
  readonly column?: string;
  readonly key?: readonly string[];
  readonly store?: (code: string) => JsonObject;
}

const STRING = { type: "string" };
const DECLARATIONS: Readonly<Record<string, Declaration>> = {
  "a type name": { rules: STRING },
  "a validator": { rules: { type: transforming((value) => (typeof value === "string" ? value : undefined)) } },
  "a validator that coerces": { rules: { type: transforming(String) } },
  "a key": { rules: { ...STRING, unique: true }, key: ["code"] },
  "a part of a composite key": { rules: { ...STRING, uniqueWith: ["id"] }, key: ["id", "code"] },
  "a renamed attribute": { rules: { ...STRING, stored: "old" }, store: (old) => ({ old }) },
  "a stored name": { rules: { ...STRING, stored: "old" }, column: "old", store: (old) => ({ old }) },
  "a set": { rules: { ...STRING, merge: "set" }, store: (code) => ({ code: [code] }) },
  "a map": { rules: { ...STRING, merge: "map" }, column: "code.en", store: (en) => ({ code: { en } }) },
};

const anyTable = fc.record({
  codes: fc.uniqueArray(anyString, { minLength: 1, maxLength: 6 }),
  separator: fc.constantFrom(",", ";", "\t", "|"),
  sign: fc.constantFrom(".", ","),
  hasKindColumn: fc.boolean(),
  quotesAll: fc.boolean(),
});

it.for(Object.entries(DECLARATIONS))(
  "a string that is declared by %s is stored as written",
  async ([name, declared]) => {
    const { rules, column = "code", key = ["id"], store = (code: string) => ({ code }) } = declared;
    const kinds = { item: { id: { type: "integer" }, price: { type: "number" }, code: rules } } as Kinds;
    const property = fc.property(anyTable, async ({ codes: all, separator, sign, hasKindColumn, quotesAll }) => {
      // In a set, these characters introduce or separate several elements.
      const codes = all.filter((code) => name !== "a set" || !/[,[{]/.test(code));
      const cell = (text: string): string =>
        quotesAll || text.includes(separator) || /"|^NULL$|^\\N$/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
      const line = (kind: string, ...cells: string[]): string =>
        [...cells, ...(hasKindColumn ? [kind] : [])].map(cell).join(separator);
      // Only the first price reveals the decimal separator of the other prices.
      const lines = codes.map((code, id) => line("item", `${id}`, code, id === 0 ? `0${sign}5` : `1${sign}250`));
      const file = [line("kind", "id", column, "price"), ...lines, ""].join("\n");
      const options: FileImportOptions = { key, ...(!hasKindColumn && { kind: "item" }) };
      const { content, exported, load, replica } = await openImporting(kinds);

      await load(file, options);
      const rows = codes.map((code, id) => ({ kind: "item", id, price: id === 0 ? 0.5 : 1.25, ...store(code) }));
      expect((await content()).map(textOf).sort()).toEqual(rows.map(textOf).sort());
      expect(await load(file, options)).toMatchObject({ unchanged: codes.length });
      if (codes.length > 0)
        expect(await load(await exported("CSV", sign === "," ? "comma" : "point"), {})).toMatchObject({
          unchanged: codes.length,
        });
      await replica.close();
    });
    await fc.assert(property, { numRuns: 25 });
  },
);
