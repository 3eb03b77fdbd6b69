import { expect, test } from "vitest";
import { findUnknownOption } from "./unknown-option.js";

const KNOWN = { readOnly: true, limit: true };

test("accepts known options, unset options and no options", () => {
  expect(findUnknownOption({ limit: 1, other: undefined }, KNOWN)).toBeUndefined();
  expect(findUnknownOption(undefined, KNOWN)).toBeUndefined();
});

test.each([
  ["limt", 'Did you mean "limit"?'],
  ["read_only", 'Did you mean "readOnly"?'],
  ["port", "Valid options are: readOnly, limit."],
  ["toString", "Valid options are: readOnly, limit."],
])("rejects %s, and names the nearest option or all options", (name, remedy) => {
  expect(findUnknownOption({ [name]: 1 }, KNOWN)).toEqual({ name, message: `Unknown option "${name}". ${remedy}` });
});

test("rejects an inherited option, which a call would read like an own option", () => {
  expect(findUnknownOption(Object.create({ port: 1 }), KNOWN)?.name).toBe("port");
});
