import { expect, it } from "vitest";
import { encodeValue } from "../messagepack/value.js";
import { valueEnd } from "./value-end.js";

const rows = (last: string) => encodeValue([...Array.from({ length: 600 }, (_, at) => [`row ${at}`, at]), last]);

it("finds the end of long arrays that differ only in their last element, in any order", () => {
  for (const last of ["a", "a", "longer", "", "longer", "a"]) {
    const value = rows(last);
    const bytes = Uint8Array.from([0, ...value, 1, 2, 3, 4, 5, 6, 7, 8]);
    expect(valueEnd(bytes, 1, bytes.length)).toBe(1 + value.length);
  }
});

it("rejects a truncated long array, even if the complete array is cached", () => {
  const value = rows("last");
  expect(valueEnd(value, 0, value.length)).toBe(value.length);
  expect(() => valueEnd(value, 0, value.length - 1)).toThrow();
});
