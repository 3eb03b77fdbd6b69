import { describe, expect, test } from "vitest";
import { type AttributeState, isNamedKind, KIND_NAME_BYTES_MAX, type ServerUuid, visibleKind } from "./index.js";
import { writtenRegister } from "./register-state.js";

describe("names of custom merge types", () => {
  test.each(["example.com/max", "a.b/c", "x-1.co.uk/list_2.v3", "0.0/0"])(
    "accepts %s as the name of a custom merge type",
    (name) => {
      expect(isNamedKind(name)).toBe(true);
    },
  );
  test.each([
    ["a built-in kind", "register"],
    ["a name like a built-in kind", "register2"],
    ["an empty name", "example.com/"],
    ["no namespace", "/max"],
    ["a namespace of one label", "localhost/max"],
    ["an empty label", "example..com/max"],
    ["a trailing dot", "example.com./max"],
    ["upper case", "Example.com/max"],
    ["a second slash", "example.com/max/min"],
    ["a look-alike letter", "ex\u0430mple.com/max"],
    ["a trailing line break", "example.com/max\n"],
    ["an empty string", ""],
  ])("rejects an invalid merge type name (%s): %s", (_, name) => {
    expect(isNamedKind(name)).toBe(false);
  });

  test("limits the length of a custom merge type's name", () => {
    const longest = `example.com/${"m".repeat(KIND_NAME_BYTES_MAX - 12)}`;
    expect([isNamedKind(longest), isNamedKind(`${longest}m`)]).toEqual([true, false]);
  });
});

test("orders merge types alphabetically when their latest changes are tied", () => {
  const server = "11111111-1111-4111-8111-111111111111" as ServerUuid;
  const at = (ts: number) => writtenRegister(undefined, { ts, server }, Uint8Array.of(1));
  const state: AttributeState = {
    register: at(2),
    named: new Map([
      ["zz.example/z", at(2)],
      ["example.com/max", at(2)],
    ]),
  };
  expect(visibleKind(state)).toBe("example.com/max");
  expect(visibleKind({ ...state, register: at(3) })).toBe("register");
  expect(visibleKind({ ...state, named: new Map([["zz.example/z", at(2)]]) })).toBe("register");
  expect(visibleKind({ ...state, named: new Map([["zz.example/z", at(3)]]) })).toBe("zz.example/z");
});
