import { expect, it } from "vitest";
import { encodingOf, strictText, strictTexts, TextError } from "./strict-text.js";

it.each([
  ["UTF-8", Buffer.from("Größe")],
  ["UTF-8 with a byte order mark", Buffer.from("\ufeffGröße")],
  ["UTF-16", Buffer.from("\ufeffGröße", "utf16le")],
  ["UTF-16, big-endian", Buffer.from("\ufeffGröße", "utf16le").swap16()],
])("decodes text in %s", (_, bytes) => {
  expect(strictText(bytes)).toBe("Größe");
});

it.each([
  ["Windows-1252", Buffer.from("Größe", "latin1")],
  ["UTF-16 without a byte order mark", Buffer.from("hello", "utf16le")],
  ["a truncated character", Buffer.from("Grö").subarray(0, -1)],
])("rejects %s instead of guessing", async (_, bytes) => {
  expect(() => strictText(bytes)).toThrow(TextError);
  await expect(readInChunks(bytes, 2, "utf-8")).rejects.toThrow("not UTF-8 text");
});

it("lets a byte order mark override the given encoding", () => {
  expect(encodingOf(Buffer.from("\ufeffa"), "windows-1252")).toBe("utf-8");
  expect(encodingOf(Buffer.from("\ufeffa", "utf16le"), "windows-1252")).toBe("utf-16le");
  expect(encodingOf(Buffer.from("é"), "windows-1252")).toBe("windows-1252");
});

it.each([
  ["windows-1252", Buffer.from("5 \x80 für NESTLÉ®", "latin1"), "5 € für NESTLÉ®"],
  ["windows-1252", Buffer.from("é"), "Ã©"],
  ["shift_jis", Buffer.from("96bc914f", "hex"), "名前"],
  ["utf-8", Buffer.from("\ufeff“Köln”"), "“Köln”"],
])("decodes all chunks as %s", async (encoding, bytes, text) => {
  for (const size of [1, 2, 3, 1_000]) expect(await readInChunks(bytes, size, encoding)).toBe(text);
});

const readInChunks = async (bytes: Uint8Array, size: number, encoding: string): Promise<string> => {
  const chunks = Array.from({ length: bytes.length / size + 1 }, (_, at) => bytes.subarray(at * size, (at + 1) * size));
  let text = "";
  for await (const piece of strictTexts(ReadableStream.from(chunks), encoding)) text += piece;
  return text;
};
