import { describe, expect, it } from "vitest";
import { JsonError } from "./json-error.js";
import { parseJson } from "./parse-json.js";
import { JSON_DEPTH_MAX } from "./plain-json.js";

const refusal = (text: string): JsonError => {
  try {
    parseJson(text);
  } catch (error) {
    if (error instanceof JsonError) return error;
  }
  throw new Error(`${text} was not refused`);
};

describe("parseJson", () => {
  it("reports the position of a JSON syntax error", () => {
    expect(refusal('{\n  "a": 1,\n  b: 2\n}')).toMatchObject({
      code: "malformed_json",
      offset: 14,
      line: 3,
      column: 3,
    });
    expect(refusal('{"a": 1').message).toContain("reached the end of the input (line 1, column 8)");
    expect(refusal("[1] 2")).toMatchObject({ code: "malformed_json", offset: 4 });
    expect(refusal('"\\x"')).toMatchObject({ code: "malformed_json", offset: 0 });
  });

  it("parses escaped property names correctly, regardless of previously parsed input", () => {
    const names = ["\\", '"', "\n", "a\\", 'a"', "a\nb"];
    for (const before of names) {
      for (const name of names) {
        JSON.parse(JSON.stringify({ one: 1, [before]: 1 }));
        expect(parseJson(JSON.stringify({ one: 1, [name]: 1 }))).toStrictEqual({ one: 1, [name]: 1 });
      }
    }
  });

  it("rejects integers that would lose precision, and suggests the $integer notation", () => {
    expect(parseJson("9007199254740991")).toBe(Number.MAX_SAFE_INTEGER);
    expect(parseJson("-9007199254740991")).toBe(Number.MIN_SAFE_INTEGER);
    for (const literal of ["9007199254740992", "9007199254740993", "-9007199254740992", "1".repeat(400)]) {
      expect(() => parseJson(`{"a": ${literal}}`)).toThrow(JsonError);
    }
    const error = refusal('{"id": 9007199254740993}');
    expect(error.code).toBe("unsafe_integer");
    expect(error.message).toContain('{"$integer": "9007199254740993"}');
    expect(parseJson('"9007199254740993"')).toBe("9007199254740993");
    expect(parseJson("1e300")).toBe(1e300);
  });

  it("rejects duplicate property names, and values that cannot be serialised back to JSON", () => {
    expect(refusal('{"a": 1, "a": 2}')).toMatchObject({ code: "ambiguous_json", offset: 9 });
    expect(refusal('{"__proto__": 1, "\\u005f_proto__": 2}')).toMatchObject({ code: "ambiguous_json", offset: 17 });
    expect(refusal('"\\ud800"').code).toBe("ambiguous_json");
    expect(parseJson('"\\ud83d\\ude00"')).toBe("😀");
    expect(refusal("1e999").code).toBe("ambiguous_json");
  });

  it("keeps property names that shadow Object.prototype, such as constructor", () => {
    const parsed = parseJson('{"constructor": 1, "toString": 2, "hasOwnProperty": 3}');
    expect(parsed).toEqual({ constructor: 1, toString: 2, hasOwnProperty: 3 });
    const named = parseJson('{"__proto__": {"admin": true}}') as object;
    expect(Object.entries(named)).toEqual([["__proto__", { admin: true }]]);
    expect(Object.getPrototypeOf(named)).toBe(Object.prototype);
  });

  it("rejects excessive nesting without a stack overflow", () => {
    const nested = (depth: number): string => "[".repeat(depth) + "]".repeat(depth);
    expect(() => parseJson(nested(JSON_DEPTH_MAX))).not.toThrow();
    expect(refusal(nested(JSON_DEPTH_MAX + 1)).code).toBe("ambiguous_json");
    expect(refusal("[".repeat(1_000_000)).code).toBe("ambiguous_json");
  });
});
