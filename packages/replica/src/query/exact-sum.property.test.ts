import * as fc from "fast-check";
import { expect, test } from "vitest";
import { GroupTotals } from "./group-totals.js";

const sumOf = (values: readonly (number | number[])[]): number => {
  const totals = new GroupTotals("value", undefined);
  for (const value of [0, ...values]) totals.add({ value });
  return totals.all[0]?.total.sum as number;
};

const cents = fc.integer({ min: -99_999_999_999, max: 99_999_999_999 });
const term = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.maxSafeInteger(),
  cents.map((count) => count / 100),
  cents.map((count) => count / 7),
);

test("a sum does not depend on the order or the grouping of its terms", async () => {
  await fc.assert(
    fc.property(fc.array(term), fc.array(term), (some, others) => {
      expect(sumOf([others, some.toReversed()])).toBe(sumOf([...some, ...others]));
    }),
  );
});

test("terms that cancel out leave no trace", async () => {
  await fc.assert(
    fc.property(fc.array(term), term, (terms, rest) => {
      expect(sumOf([...terms, rest, ...terms.map((one) => -one)])).toBe(rest + 0);
    }),
  );
});

test("prices add up like their cents", async () => {
  await fc.assert(
    fc.property(fc.array(cents, { size: "medium" }), (counts) => {
      expect(sumOf(counts.map((count) => count / 100))).toBe(sumOf(counts) / 100);
    }),
  );
});
