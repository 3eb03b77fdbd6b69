import { valueFromJson, valueToJson } from "@concordat/json/portable";
import type { Value } from "@concordat/replica/portable";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { decodeValue } from "./decode-value.js";

const names = fc.constantFrom("$bytes", "$double", "$integer", "$object", "__proto__", "title");

const { value: values } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<unknown>(null, false, "", "12", 0.5, 2 ** 60, 2n ** 60n, -(2n ** 63n), 1n),
    fc.uint8Array({ maxLength: 4 }),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(names, tie("value"), { maxKeys: 2 }),
  ),
}));

it("decodes every encoded value as the validating decoder does", async () => {
  await fc.assert(
    fc.property(fc.array(values), (value) => {
      const json = JSON.parse(JSON.stringify(valueToJson(value as Value)));
      expect(decodeValue(json)).toStrictEqual(valueFromJson(json, ""));
    }),
  );
});
