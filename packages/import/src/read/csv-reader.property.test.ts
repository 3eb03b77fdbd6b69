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

const content = fc.string({ unit: fc.constantFrom("a", "ü", "NULL", ",", ";", "\t", " ", "\0", '"'), maxLength: 3 });
const cell = fc.oneof(
  { weight: 12, arbitrary: content.map((value) => `"${value.replaceAll('"', '""')}"`) },
  { weight: 4, arbitrary: content },
  { weight: 1, arbitrary: fc.constantFrom('"a\r\nb"', ' "a"', '"a" ', '"a"b') },
);

it("the fast path for quoted cells produces the same rows and errors as the CSV parser", () => {
  fc.assert(
    fc.property(
      fc.array(fc.array(cell, { maxLength: 4 }), { maxLength: 5 }),
      fc.constantFrom(",", ";", "\t", " "),
      fc.constantFrom("\n", "\r\n", "\r"),
      fc.integer({ min: 1, max: 30 }),
      (rows, delimiter, lineEnd, size) => {
        const whole = rows.map((cells) => cells.join(delimiter)).join(lineEnd);
        const readAfter = (header: string): object => {
          const reader = new CsvReader(delimiter);
          let error = reader.feed(header);
          for (let at = 0; at < whole.length; at += size) error ??= reader.feed(whole.slice(at, at + size));
          error ??= reader.feed(undefined);
          return { error, rows: reader.rows.slice(1) };
        };
        // The stray quote makes the reader switch to the full parser.
        expect(readAfter("name\n")).toEqual(readAfter('na"me\n'));
      },
    ),
    { numRuns: 500 },
  );
});
