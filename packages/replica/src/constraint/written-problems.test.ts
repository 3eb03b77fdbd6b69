import { expect, it } from "vitest";
import { z } from "zod";
import { writtenProblems } from "./written-problems.js";

it("excuses the unknown member of a strict Zod object only while that member is unchanged", () => {
  const attribute = { rules: { type: z.strictObject({ count: z.number() }) }, default: undefined };
  const before = { count: 1, note: "newer" };
  expect(writtenProblems(before, { ...before, count: 2 }, attribute)).toEqual([]);
  expect(writtenProblems(before, { ...before, note: "edited" }, attribute)).toHaveLength(1);
  expect(writtenProblems(before, { ...before, other: 1 }, attribute)).toHaveLength(1);
});
