import type { Value } from "@concordat/crdt";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseJson } from "./parse-json.js";
import { InvalidValue, valueFromJson, valueToJson } from "./value-json.js";

const name = fc.oneof(
  fc.constantFrom("$bytes", "$integer", "$double", "$object", "constructor", "a"),
  fc.string({ unit: "grapheme" }),
);

const { value: values } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    fc.string({ unit: "grapheme" }),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((number) => (number === 0 ? 0 : number)),
    fc.maxSafeInteger(),
    fc.oneof(fc.bigInt({ min: -(2n ** 63n), max: -(2n ** 53n) }), fc.bigInt({ min: 2n ** 53n, max: 2n ** 64n - 1n })),
    fc.boolean(),
    fc.uint8Array({ maxLength: 12 }),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(name, tie("value"), { maxKeys: 3, noNullPrototype: true }),
  ),
}));

describe("a value as JSON", () => {
  it("is the same after a round trip through text", () => {
    fc.assert(
      fc.property(values, (value) => {
        expect(valueFromJson(parseJson(JSON.stringify(valueToJson(value))), "")).toEqual(value);
      }),
    );
  });

  it("is read from any JSON, or refused with its place", () => {
    fc.assert(
      fc.property(fc.jsonValue(), (json) => {
        try {
          valueFromJson(json as never, "/at");
        } catch (error) {
          if (!(error instanceof InvalidValue)) throw error;
          expect(error.pointer.startsWith("/at")).toBe(true);
        }
      }),
    );
  });

  it("has the null of a JSON document", () => {
    const value = { proxy: null, hosts: ["a", null] } as unknown as Value;
    const json = valueToJson(value);
    expect(json).toEqual({ proxy: { $object: null }, hosts: ["a", { $object: null }] });
    expect(() => valueFromJson({ proxy: null }, "")).toThrow('{"$object": null}');
    expect(valueFromJson(json, "")).toEqual(value);
  });

  it("is refused with the place of a null", () => {
    expect(() => valueFromJson({ "a/b": [1, { "~": null }] }, "/attributes/x")).toThrow(
      expect.objectContaining({ pointer: "/attributes/x/a~1b/1/~0" }),
    );
  });

  it.each([
    [{ $bytes: "a" }],
    [{ $bytes: "?" }],
    [{ $bytes: 1 }],
    [{ $integer: "1.5" }],
    [{ $integer: String(2n ** 64n) }],
    [{ $integer: String(-(2n ** 63n) - 1n) }],
    [{ $double: "Infinity" }],
    [{ $double: "1e999" }],
    [{ $object: 5 }],
  ])("is refused if it is %j", (json) => {
    expect(() => valueFromJson(json, "")).toThrow(InvalidValue);
  });

  it("keeps a member with the name __proto__", () => {
    const value = Object.fromEntries([["__proto__", { polluted: true }]]) as Value;
    const json = valueToJson(value) as Record<string, unknown>;
    expect(Object.hasOwn(json, "__proto__")).toBe(true);
    expect(Object.getPrototypeOf(json)).toBe(Object.prototype);
    expect(JSON.stringify(json)).toBe('{"__proto__":{"polluted":true}}');
  });
});
