import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { compress, decompress, isCompressed } from "./frame-compression.js";

interface Vector {
  readonly name: string;
  readonly payloadBytesMax: number;
  readonly payload?: string;
  readonly error?: string;
  readonly hex: string;
}

const { vectors } = JSON.parse(readFileSync(new URL("../../vectors/compressed.json", import.meta.url), "utf8")) as {
  readonly vectors: readonly Vector[];
};

const bytesOf = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, "hex"));

it.each(vectors)("matches the compressed payload vector $name", async ({ hex, payload, payloadBytesMax, error }) => {
  const compressed = bytesOf(hex);
  expect(isCompressed(compressed)).toBe(true);
  const reading = decompress(compressed, payloadBytesMax);
  if (payload === undefined) await expect(reading).rejects.toMatchObject({ code: error, blame: "peer" });
  else expect(new Uint8Array(await reading)).toEqual(bytesOf(payload));
});

it("decompresses a multi-part payload into a single buffer", async () => {
  const compressed = await compress([bytesOf("91"), bytesOf("10")]);
  expect(isCompressed(compressed)).toBe(true);
  expect(new Uint8Array(await decompress(compressed, 2))).toEqual(bytesOf("9110"));
});
