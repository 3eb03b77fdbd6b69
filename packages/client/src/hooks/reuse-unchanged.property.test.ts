import fc from "fast-check";
import { expect, test } from "vitest";
import { reuseUnchanged } from "./reuse-unchanged.js";

/** There are few keys and leaves, so that two values often have equal parts and repeated UUIDs. */
const values = fc.anything({
  key: fc.constantFrom("uuid", "id", "group", "a", "__proto__"),
  values: [
    fc.constantFrom(0, "0", null, undefined),
    fc.nat(1).map((ms) => new Date(ms)),
    fc.constant(new Uint8Array(1)),
  ],
  maxDepth: 3,
  maxKeys: 3,
});

test("the result equals the next value, and is the former value if nothing has changed", () => {
  fc.assert(
    fc.property(values, values, (former, next) => {
      const before = fc.stringify([former, next]);
      expect(fc.stringify(reuseUnchanged(former, next))).toBe(fc.stringify(next));
      expect(fc.stringify([former, next])).toBe(before);
      expect(reuseUnchanged(former, structuredClone(former))).toBe(former);
    }),
    { numRuns: 1_000 },
  );
});
