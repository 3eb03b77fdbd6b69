import type { ValueBytes } from "@concordat/crdt";
import { expect, it, vi } from "vitest";
import { rememberedByContent } from "./remembered-by-content.js";

const large = (last: number) => new Uint8Array(2_000).fill(last, -1) as ValueBytes;
const lastBytes = (values: readonly ValueBytes[]) => values.map((value) => value.at(-1));

it("caches the result for equal large values, and recomputes it if a value is modified in place", () => {
  const compute = vi.fn(lastBytes);
  const remembered = rememberedByContent(compute);
  const lent = large(1);
  expect([remembered([lent]), remembered([large(2)]), remembered([large(1)])]).toEqual([[1], [2], [1]]);
  expect(compute).toHaveBeenCalledTimes(2);
  lent.fill(3, -1);
  expect([remembered([lent]), remembered([large(1), large(2)])]).toEqual([[3], [1, 2]]);
});

it("evicts the least recently used results", () => {
  const compute = vi.fn(lastBytes);
  const remembered = rememberedByContent(compute);
  for (const last of [...Array(100).keys(), 99, 0]) remembered([large(last)]);
  expect(compute).toHaveBeenCalledTimes(101);
});
