import type { Value } from "@concordat/crdt";
import * as fc from "fast-check";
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
  it("a value is unchanged after a round trip through JSON text", async () => {
    await fc.assert(
      fc.property(values, (value) => {
        expect(valueFromJson(parseJson(JSON.stringify(valueToJson(value))), "")).toEqual(value);
      }),
    );
  });

  it("any JSON is either converted to a value or rejected with a JSON pointer", async () => {
    await fc.assert(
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

  it("a null inside a JSON document round-trips as a tagged object", () => {
    const value = { proxy: null, hosts: ["a", null] } as unknown as Value;
    const json = valueToJson(value);
    expect(json).toEqual({ proxy: { $object: null }, hosts: ["a", { $object: null }] });
    expect(() => valueFromJson({ proxy: null }, "")).toThrow('{"$object": null}');
    expect(valueFromJson(json, "")).toEqual(value);
  });

  it("rejects a plain null and reports its JSON pointer", () => {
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
  ])("rejects %j as a value", (json) => {
    expect(() => valueFromJson(json, "")).toThrow(InvalidValue);
  });

  it("keeps a property named __proto__", () => {
    const value = Object.fromEntries([["__proto__", { polluted: true }]]) as Value;
    const json = valueToJson(value) as Record<string, unknown>;
    expect(Object.hasOwn(json, "__proto__")).toBe(true);
    expect(Object.getPrototypeOf(json)).toBe(Object.prototype);
    expect(JSON.stringify(json)).toBe('{"__proto__":{"polluted":true}}');
  });
});
