import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Json } from "./json.js";
import { JsonError } from "./json-error.js";
import { parseJson, parseTypedJson } from "./parse-json.js";

const native = (text: string): { readonly value: unknown } | undefined => {
  try {
    return { value: JSON.parse(text) };
  } catch {
    return undefined;
  }
};

/** Generates JSON with a few changed characters, so that most samples are almost valid. */
const nearlyJson = fc
  .tuple(
    fc.json(),
    fc.array(fc.tuple(fc.nat(), fc.constantFrom(...'{}[],:"\\ \n\t0123456789.eE+-tfnu')), { maxLength: 3 }),
  )
  .map(([text, edits]) =>
    edits.reduce((edited, [at, character]) => {
      const index = at % (edited.length + 1);
      return edited.slice(0, index) + character + edited.slice(index + (at % 2));
    }, text),
  );

describe("parseJson against JSON.parse", () => {
  it("accepts only input that JSON.parse accepts, and rejects the rest with a reason", async () => {
    await fc.assert(
      fc.property(nearlyJson, (text) => {
        const expected = native(text);
        try {
          expect(parseJson(text)).toEqual(expected?.value);
          expect(expected).toBeDefined();
        } catch (error) {
          if (!(error instanceof JsonError)) throw error;
          if (expected) expect(error.code).not.toBe("malformed_json");
          expect(error.offset).toBeLessThanOrEqual(text.length);
        }
      }),
    );
  });
});

/** Generates objects with possibly duplicate names, arbitrary white space, escapes, and numbers that may be rounded. */
const { value: ambiguousJson } = fc.letrec<{ value: string }>((tie) => {
  const space = fc.constantFrom("", "", "", " ", "\n\t");
  const string = fc.constantFrom('"a"', '"b"', '""', '":"', '"\\""', '"\\\\"', '"a\\\\\\":"', '"__proto__"', '"é"');
  const number = fc.constantFrom("0", "-0", "1.0", "1e2", "9007199254740991", "9007199254740992", "1e20", "1e999");
  const joined = (items: readonly string[][]): string => items.map((item) => item.join("")).join(",");
  return {
    value: fc.oneof(
      { maxDepth: 3, withCrossShrink: true },
      string,
      number,
      fc.constantFrom("true", "null"),
      fc.array(fc.tuple(space, tie("value"), space), { maxLength: 3 }).map((items) => `[${joined(items)}]`),
      fc
        .array(fc.tuple(space, string, space, fc.constant(":"), space, tie("value"), space), { maxLength: 3 })
        .map((members) => `{${joined(members)}}`),
    ),
  };
});

describe.each([
  ["parseJson", parseJson],
  ["parseTypedJson", parseTypedJson],
])("%s", (_, parse) => {
  const outcome = (text: string): unknown => {
    try {
      return { json: (parse(text) as readonly Json[])[0] };
    } catch (error) {
      return error instanceof JsonError ? error.code : error;
    }
  };

  it("gives the same result with and without the JSON.parse fast path", async () => {
    let read = 0;
    await fc.assert(
      fc.property(ambiguousJson, (text) => {
        // The trailing escape sequence forces the use of the slow parser, which checks each character.
        const expected = outcome(`[${text}, "\\u0061"]`);
        expect(outcome(`[${text}, "a"]`)).toStrictEqual(expected);
        if (typeof expected === "object") read += 1;
      }),
      { numRuns: 1_000 },
    );
    expect(read).toBeGreaterThan(300);
  });
});
