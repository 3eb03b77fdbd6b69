import { expect, test } from "vitest";
import { FillingChunk } from "./filling-chunk.js";

const record = (byte: number): Uint8Array => new Uint8Array(30).fill(byte);

test("a chunk is ready to send when it reaches the limit for stored bytes, records or skipped entries", () => {
  const filling = new FillingChunk({ entriesMax: 9, bytesMax: 100 }, 3);
  filling.add(record(1), new Uint8Array(99));
  expect(filling.isDue).toBe(false);
  filling.add(record(1), new Uint8Array(1));
  expect(filling.isDue).toBe(true);
  expect(filling.take()).toHaveLength(2);
  for (const isDue of [false, false, true]) {
    filling.add(undefined, record(1));
    expect(filling.isDue).toBe(isDue);
  }
  expect(filling.take()).toHaveLength(0);
});
