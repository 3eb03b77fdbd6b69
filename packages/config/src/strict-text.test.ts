import { expect, it } from "vitest";
import { strictText, strictTexts, TextError } from "./strict-text.js";

const refusal = (bytes: Uint8Array): TextError => {
  try {
    strictText(bytes);
  } catch (error) {
    if (error instanceof TextError) return error;
  }
  throw new Error("it was read");
};

it.each([
  ["UTF-8", Buffer.from("Größe")],
  ["UTF-8 with a byte order mark", Buffer.from("\ufeffGröße")],
  ["UTF-16", Buffer.from("\ufeffGröße", "utf16le")],
  ["UTF-16, big-endian", Buffer.from("\ufeffGröße", "utf16le").swap16()],
])("decodes text in %s", (_, bytes) => {
  expect(strictText(bytes)).toBe("Größe");
});

it("reports the line number of invalid UTF-8 and suggests likely encodings", () => {
  const { line, readings } = refusal(Buffer.from("a: 1\nb: Größe\n", "latin1"));
  expect(line).toBe(2);
  expect(readings).toContainEqual(["windows-1252", "Größe"]);
});

it.each([
  ["1,20 €", "windows-1252", Buffer.from("1,20 \x80", "latin1")],
  ["£1.20", "windows-1252", Buffer.from("£1.20", "latin1")],
  ["21 °C", "windows-1252", Buffer.from("21 °C", "latin1")],
  ["5 €", "macintosh", Buffer.from("5 \xdb", "latin1")],
  ["Привет", "windows-1251", Buffer.from("\xcf\xf0\xe8\xe2\xe5\xf2", "latin1")],
])("suggests the encoding in which the bytes decode to %s", (text, encoding, bytes) => {
  const { readings } = refusal(bytes);
  expect(readings).toContainEqual([encoding, text.split(" ").find((word) => /[^ -~]/.test(word))]);
});

it("decodes a mix of UTF-8 lines and code page lines, for any chunk size", async () => {
  const lines = [Buffer.from("Müller, “Köln”\n"), Buffer.from("NESTLÉ®\n5 \x80 für Sch\xe4fer\n", "latin1")];
  const bytes = Buffer.concat([...lines, ...lines]);
  for (const size of [1, 2, 3, 7, 1_000]) {
    const pieces = Array.from({ length: bytes.length / size + 1 }, (_, at) =>
      bytes.subarray(at * size, (at + 1) * size),
    );
    let text = "";
    for await (const piece of strictTexts(ReadableStream.from(pieces), "windows-1252")) text += piece;
    expect(text).toBe("Müller, “Köln”\nNESTLÉ®\n5 € für Schäfer\n".repeat(2));
  }
});

it("rejects text that contains a NUL byte", () => {
  expect(refusal(Buffer.from("a\nb\0\n"))).toMatchObject({ line: 2, message: expect.stringContaining("NUL") });
  expect(refusal(Buffer.from("hello", "utf16le")).readings).toEqual([["UTF-16LE", ""]]);
});

it.each([
  ["shift_jis", "96bc914f", "名前"],
  ["gbk", "d0d5c3fb", "姓名"],
  ["euc-kr", "c0ccb8a7", "이름"],
  ["windows-1257", "52ee6761", "Rīga"],
  ["windows-1250", "4a6f73e90a44766ff8e16b0a", "Dvořák"],
])("suggests the encoding %s for a word in that encoding", (encoding, hex, word) => {
  const readings = expect.arrayContaining([[encoding, word]]);
  expect(() => strictText(Buffer.from(hex, "hex"))).toThrow(expect.objectContaining({ readings }));
});
