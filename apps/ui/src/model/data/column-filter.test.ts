import { expect, it } from "vitest";
import { columnCondition } from "./column-filter.js";
import { mistakeIn } from "./conditions.js";

it.each([
  ["number", "lt", "1,234.5", '"net price" lt 1234.5'],
  ["number", "ge", "9007199254740993", '"net price" ge 9007199254740993'],
  ["text", "eq", "007", '"net price" eq "007"'],
  ["boolean", "eq", "false", '"net price" eq false'],
  ["time", "lt", "2026-12-24T18:00Z", '"net price" lt "2026-12-24T18:00:00.000Z"'],
  ["time", "eq", " 2026-12-24", '"net price" eq "2026-12-24"'],
  ["reference", "co", "Ann", '"net price" co "Ann"'],
  ["number", "missing", "not a number", '"net price" eq null'],
] as const)(
  "builds a condition for a %s column from the operator %s and the value %s",
  (type, operator, text, condition) => {
    expect(columnCondition({ name: "net price", type, text }, operator)).toEqual({ value: condition });
    expect(mistakeIn(condition)).toBeUndefined();
  },
);

it("rejects a value that is invalid for the column's type", () => {
  expect(columnCondition({ name: "price", type: "number", text: "cheap" }, "lt")).toHaveProperty("problem");
  expect(columnCondition({ name: "name", type: "text", text: "" }, "co")).toHaveProperty("problem");
});
