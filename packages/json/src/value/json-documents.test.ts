import * as fc from "fast-check";
import { expect, it } from "vitest";
import { jsonDocuments } from "./json-documents.js";

const documentsOf = async (text: string, size: number) => {
  const bytes = Buffer.from(text);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
  }
  const found: { readonly text: string; readonly line: number; readonly columnsBefore: number }[] = [];
  for await (const { bytes: document, line, columnsBefore } of jsonDocuments(chunks()))
    found.push({ text: Buffer.from(document).toString(), line, columnsBefore });
  return found;
};

it("finds every element of an array regardless of line breaks and chunk boundaries", async () => {
  await fc.assert(
    fc.property(fc.array(fc.jsonValue()), fc.nat(4), fc.integer({ min: 1, max: 9 }), async (values, indent, size) => {
      const found = await documentsOf(JSON.stringify(values, null, indent), size);
      expect(found.map(({ text }) => JSON.parse(text))).toEqual(JSON.parse(JSON.stringify(values)));
    }),
  );
});

it("returns each element's position, and an invalid last element for an unterminated array", async () => {
  expect(await documentsOf('[\n  {"a": 1},\n  {\n"b": "]"}, 7', 5)).toEqual([
    { text: '{"a": 1}', line: 2, columnsBefore: 2 },
    { text: '{\n"b": "]"}', line: 3, columnsBefore: 2 },
    { text: "7", line: 4, columnsBefore: 11 },
    { text: "[", line: 4, columnsBefore: 12 },
  ]);
});
