import v8 from "node:v8";
import vm from "node:vm";
import { expect, test } from "vitest";
import { PackedTree } from "./packed-tree.js";

v8.setFlagsFromString("--expose-gc");
const gc = vm.runInNewContext("gc") as () => void;

const heapBytes = (): number => {
  gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
};

test("uses less than 150 bytes of memory per small row when rows are added one at a time", () => {
  const rows = 20_000;
  const keyOf = (row: number): Uint8Array => Uint8Array.of(1, row >> 16, (row >> 8) & 0xff, row & 0xff, 0xff, 0, 0, 0);
  const before = heapBytes();
  let tree = PackedTree.empty;
  for (let row = 0; row < rows; row += 1) tree = tree.with([{ key: keyOf(row), value: keyOf(row) }]);
  expect((heapBytes() - before) / rows).toBeLessThan(150);
  expect(tree.get(keyOf(rows - 1))).toEqual(keyOf(rows - 1));
});
