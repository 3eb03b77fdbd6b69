import { mergePatch } from "@concordat/http-api/testing";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { mergePatchBetween } from "./merge-patch.js";

const name = fc.constantFrom("a", "b", "c");
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom("x", 1, true, ["x", { a: 1 }], { $bytes: "eA==" }, { $integer: "5" }),
    fc.dictionary(name, tie("value"), { maxKeys: 3, noNullPrototype: true }),
  ),
}));
const attributes = fc.dictionary(name, value as fc.Arbitrary<never>, { noNullPrototype: true });

it("a merge patch transforms the old attributes into the new attributes, and is empty if nothing changed", async () => {
  await fc.assert(
    fc.property(attributes, attributes, (before, after) => {
      const patched = Object.fromEntries(
        Object.entries(mergePatch({ attributes: before }, { attributes: mergePatchBetween(before, after) }) as object),
      );
      expect(patched).toEqual({ attributes: after });
      expect(mergePatchBetween(before, before)).toEqual({});
    }),
  );
});
