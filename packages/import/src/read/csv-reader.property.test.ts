import { parse } from "csv-parse/sync";
import fc from "fast-check";
import { expect, it } from "vitest";
import { CsvReader } from "./csv-reader.js";

const SIGNS = ["a", "ü", ",", "\t", " ", "\u00a0", "\u2003", "\ufeff", "\f", "\n", "\r\n", "\r"];
const text = fc.string({ unit: fc.constantFrom(...SIGNS), maxLength: 20 });
const quoted = fc.constantFrom("", '\n"a,\n""b"\n');

it("the fast path for unquoted lines produces the same rows as the CSV parser", () => {
  fc.assert(
    fc.property(
      text,
      quoted,
      text,
      fc.constantFrom(",", "\t", " "),
      fc.integer({ min: 1, max: 9 }),
      (before, quote, after, delimiter, size) => {
        const whole = before + quote + after;
        const reader = new CsvReader(delimiter);
        for (let at = 0; at < whole.length; at += size) reader.feed(whole.slice(at, at + size));
        reader.feed(undefined);
        const options = { delimiter, record_delimiter: ["\r\n", "\n", "\r"], relax_column_count: true, trim: true };
        const expected: object[] = [];
        parse(whole, { ...options, on_record: (record, { lines }) => void expected.push({ record, line: lines }) });
        expect(reader.rows.map(({ record, line }) => ({ record, line }))).toEqual(expected);
      },
    ),
    { numRuns: 500 },
  );
});
