import * as fc from "fast-check";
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

test("the result equals the next value, and is the former value if nothing has changed", async () => {
  await fc.assert(
    fc.property(values, values, (former, next) => {
      const before = fc.stringify([former, next]);
      expect(fc.stringify(reuseUnchanged(former, next))).toBe(fc.stringify(next));
      expect(fc.stringify([former, next])).toBe(before);
      expect(reuseUnchanged(former, structuredClone(former))).toBe(former);
    }),
    { numRuns: 1_000 },
  );
});

const objectsIn = (value: unknown): object[] =>
  typeof value === "object" && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : [];

test("an object keeps its identity only if it has the content with which it was returned", async () => {
  await fc.assert(
    fc.property(values, fc.nat(), fc.boolean(), (value, at, isSaved) => {
      const stored = { edited: [value], other: { a: [1] } };
      const former = reuseUnchanged(undefined, structuredClone(stored));
      const rendered = new Map(objectsIn(former).map((one) => [one, fc.stringify(one)]));
      const parts = objectsIn(former.edited);
      const part = parts[at % parts.length] as object;
      if (part instanceof Date) part.setTime(7);
      else Object.assign(part, { 0: 7 });

      const next = structuredClone(isSaved ? former : stored);
      const result = reuseUnchanged(former, next);
      expect(fc.stringify(result)).toBe(fc.stringify(next));
      for (const one of objectsIn(result)) if (rendered.has(one)) expect(fc.stringify(one)).toBe(rendered.get(one));
      expect(result.other).toBe(former.other);
    }),
    { numRuns: 500 },
  );
});
