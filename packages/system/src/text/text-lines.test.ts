import * as fc from "fast-check";
import { expect, it } from "vitest";
import { textLines } from "./text-lines.js";

const linesOf = async (text: string, sizes: readonly number[]): Promise<string[]> => {
  async function* pieces(): AsyncGenerator<string> {
    let at = 0;
    for (const size of sizes) {
      yield text.slice(at, at + size);
      at += size;
    }
    yield text.slice(at);
  }
  const lines: string[] = [];
  for await (const group of textLines(pieces())) lines.push(...group);
  return lines;
};

it("splits text into the same lines regardless of chunk boundaries", async () => {
  const text = fc.array(fc.string({ unit: "grapheme" }).map((line) => line.replaceAll(/[\r\n]/g, "")));
  await fc.assert(
    fc.property(text, fc.array(fc.nat(7)), async (lines, sizes) => {
      expect(await linesOf(lines.map((line) => `${line}\n`).join(""), sizes)).toEqual(lines);
    }),
  );
});

it("accepts CRLF line endings and a last line without a newline", async () => {
  expect(await linesOf("a\r\n\r\nb", [2])).toEqual(["a", "", "b"]);
});
