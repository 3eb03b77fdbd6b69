import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { unpacked } from "./open-bytes.js";
import { type OpenOptions, openStream } from "./open-import.js";
import { readRows } from "./testing/read-rows.js";

const withMark = (text: string): string => `\ufeff${text}`;
const ENCODINGS = {
  "UTF-8": (text: string) => Buffer.from(text),
  "UTF-8 with a mark": (text: string) => Buffer.from(withMark(text)),
  "UTF-16, little end first": (text: string) => Buffer.from(withMark(text), "utf16le"),
  "UTF-16, big end first": (text: string) => Buffer.from(withMark(text), "utf16le").swap16(),
} as const;

const LAYOUTS = {
  "one a line": (entries: readonly object[]) => entries.map((entry) => JSON.stringify(entry)).join("\n"),
  "one a line, with empty ones": (entries: readonly object[]) =>
    entries.map((entry) => JSON.stringify(entry)).join("\n\n"),
  "over several lines": (entries: readonly object[]) =>
    entries.map((entry) => JSON.stringify(entry, undefined, 2)).join("\n"),
  "an array": (entries: readonly object[]) => JSON.stringify(entries),
  "an array over several lines": (entries: readonly object[]) => JSON.stringify(entries, undefined, "\t"),
} as const;

const attributes = fc.dictionary(
  fc.string({ unit: "grapheme", minLength: 1, maxLength: 8 }),
  fc.oneof(fc.string({ unit: "grapheme" }), fc.integer(), fc.boolean(), fc.array(fc.string(), { maxLength: 3 })),
  { maxKeys: 4, noNullPrototype: true },
);

async function* inChunks(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

const read = async (bytes: Uint8Array, size: number, options: Partial<OpenOptions> = {}): Promise<unknown[]> => {
  return readRows((await openStream(() => unpacked(inChunks(bytes, size)), options, {})).rows());
};

it("reads the same entries from a file in any encoding, layout and chunk size", async () => {
  const layout = fc.constantFrom(...Object.values(LAYOUTS));
  const encode = fc.constantFrom(...Object.values(ENCODINGS));
  const entries = fc.array(attributes, { minLength: 1, maxLength: 5 });
  const saved = fc.record({ layout, encode, lineEnd: fc.constantFrom("\n", "\r\n"), isPacked: fc.boolean() });
  await fc.assert(
    fc.property(entries, saved, fc.integer({ min: 1, max: 200 }), async (all, how, size) => {
      const whole = all.map((one) => ({ attributes: one }));
      const expected = await read(Buffer.from(LAYOUTS["one a line"](whole)), 1 << 20);
      expect(expected).toEqual(all);
      const bytes = how.encode(how.layout(whole).replaceAll("\n", how.lineEnd));
      expect(await read(how.isPacked ? gzipSync(bytes) : bytes, size)).toEqual(expected);
    }),
  );
});

describe.each([
  ["CSV", "name,town\nCafé 5 €,Köln\n"],
  ["JSON", '[{"attributes":{"name":"Café 5 €","town":"Köln"}}]'],
  ["NDJSON", '{"attributes":{"name":"Café 5 €","town":"Köln"}}\n'],
  ["LDIF", "dn: cn=a\nname: Café 5 €\ntown: Köln\n"],
])("the encoding of a %s file", (_, text) => {
  const rows = [{ name: "Café 5 €", town: "Köln" }];
  const legacy = Buffer.from(text.replace("€", "\x80"), "latin1");

  it("comes from the byte order mark, or else from the option", async () => {
    for (const bytes of [
      legacy,
      ...Object.values(ENCODINGS)
        .slice(1)
        .map((encode) => encode(text)),
    ])
      expect(await read(bytes, 7, { encoding: "windows-1252" })).toMatchObject(rows);
  });

  it("is never guessed", async () => {
    for (const bytes of [legacy, Buffer.from(text, "utf16le")])
      await expect(read(bytes, 7)).rejects.toThrow("is not UTF-8 text");
  });
});

describe("a CSV table", () => {
  const NAMES = ["title", "größe", "count", "active"] as const;
  const cellText = fc
    .string({ unit: "grapheme", maxLength: 8 })
    .map((text) => `x${text.replace(/[^\S ]/g, "")}`.trim());
  const row = fc.record({
    title: cellText,
    größe: fc.option(cellText, { nil: undefined }),
    count: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    active: fc.boolean(),
  });
  const CSV_WAYS = {
    delimiter: fc.constantFrom(",", ";", "\t"),
    encode: fc.constantFrom(...Object.values(ENCODINGS)),
    lineEnd: fc.constantFrom("\n", "\r\n"),
    above: fc.constantFrom("", "\n", "sep"),
    between: fc.constantFrom("", "blank", "separators"),
    isQuoted: fc.boolean(),
    isCapital: fc.boolean(),
    isPacked: fc.boolean(),
    columns: fc.shuffledSubarray([...NAMES], { minLength: NAMES.length }),
  };

  it("a CSV file yields the same entries as the equivalent JSON, however a spreadsheet saved it", async () => {
    await fc.assert(
      fc.property(
        fc.array(row, { minLength: 1, maxLength: 5 }),
        fc.record(CSV_WAYS),
        fc.integer({ min: 1, max: 200 }),
        async (rows, how, size) => {
          const { delimiter, columns } = how;
          const cell = (value: unknown): string => {
            const text = value === undefined ? "" : String(value);
            const written = how.isCapital && typeof value === "boolean" ? text.toUpperCase() : text;
            return how.isQuoted || /["\n\r,;\t]/.test(written) ? `"${written.replaceAll('"', '""')}"` : written;
          };
          const space = { "": [], blank: [""], separators: [delimiter.repeat(columns.length - 1)] }[how.between] ?? [];
          const lines = [
            ...(how.above === "sep" ? [`sep=${delimiter}`] : how.above === "" ? [] : [""]),
            columns.map(cell).join(delimiter),
            ...rows.flatMap((one) => [...space, columns.map((name) => cell(one[name])).join(delimiter)]),
          ];
          const json = rows.map((one) => {
            const members = columns.flatMap((name) => {
              const value = one[name];
              if (value === undefined) return [];
              return [`${JSON.stringify(name)}:${typeof value === "string" ? JSON.stringify(value) : String(value)}`];
            });
            return `{"attributes":{${members.join()}}}\n`;
          });
          const bytes = how.encode(lines.join(how.lineEnd));
          expect(await read(how.isPacked ? gzipSync(bytes) : bytes, size)).toEqual(
            await read(Buffer.from(json.join("")), 1 << 20),
          );
        },
      ),
    );
  });
});
