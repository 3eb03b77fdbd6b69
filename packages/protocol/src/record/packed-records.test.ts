import { expect, test } from "vitest";
import { PackedRecords } from "./packed-records.js";

const records = [Uint8Array.of(1), Uint8Array.of(2, 3), Uint8Array.of(4, 5, 6)];

test("reads packed records individually and in slices", () => {
  const packed = PackedRecords.of(records);
  expect([...packed]).toEqual(records);
  expect(packed.bytes).toEqual(Uint8Array.of(1, 2, 3, 4, 5, 6));
  expect(packed.slice(1, 3)).toEqual(PackedRecords.of(records.slice(1, 3)));
  expect(packed.slice(1, 99)).toEqual(PackedRecords.of(records.slice(1)));
  expect(packed.slice(3, 9)).toEqual(PackedRecords.of([]));
  expect(packed.slice(1, 3).at(1).buffer).toBe(packed.bytes.buffer);
});
