import type { Value } from "@concordat/crdt";
import { entryToJson } from "@concordat/json";
import { type Entry, openReplica, type Schema } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { entryLines } from "./entry-lines.js";

const text = fc.oneof(
  fc.constantFrom("", "__proto__", "toJSON", "$bytes", "10", 'a "quoted" one', "a\\b", "a\nb\u0001", "\u2028", "é 𐀀"),
  fc.string({ unit: "grapheme" }),
);
const scalar: fc.Arbitrary<Value> = fc.oneof(
  text,
  fc.maxSafeInteger(),
  fc.constantFrom<Value>(2 ** 32 - 1, 2 ** 32, -1, 1e20, 0.1, 2n ** 53n, 2n ** 64n - 1n, -(2n ** 63n), true, false),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.uint8Array({ maxLength: 5 }),
);
const { value } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    scalar,
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(text, tie("value"), { maxKeys: 3, noNullPrototype: true }),
  ),
}));
const name = text.filter((text) => text !== "" && text !== "__proto__");

/** A schema without types accepts attributes that it does not declare. */
const MERGED: Schema = { tags: { merge: "set" }, seen: { merge: "counter" }, labels: { merge: "map" } };
const merged = fc
  .tuple(
    fc.dictionary(name, value, { maxKeys: 5, noNullPrototype: true }),
    fc.record(
      {
        tags: fc.array(scalar, { maxLength: 3 }),
        seen: fc.integer({ min: -9, max: 9 }),
        labels: fc.dictionary(name, scalar, { maxKeys: 2, noNullPrototype: true }),
      },
      { requiredKeys: [] },
    ),
  )
  .map(([plain, others]) => ({ ...plain, ...others }));

const DATED: Schema = { at: { type: "date" }, name: { type: "string" } };
const date = fc.date({ noInvalidDate: true, min: new Date(0), max: new Date(2 ** 42) });
const dated = fc.record({ at: date, name: text }, { requiredKeys: [] });

it.each([
  ["any values and merge types", MERGED, merged],
  ["dates", DATED, dated],
] as const)("exports entries with %s exactly as entryToJson would", async (_, attributes, contents) => {
  await fc.assert(
    fc.property(fc.array(contents as fc.Arbitrary<Entry["attributes"]>, { maxLength: 8 }), async (all) => {
      const replica = await openReplica({ storage: memoryStorage(), attributes });
      const uuids = [];
      for (const one of all) uuids.push(await replica.create(one));
      // Modify an entry, so that the test also covers an update that has a causal context.
      if (uuids[1]) await replica.modify(uuids[1], { at: new Date(5) as never });
      if (uuids[2]) await replica.delete(uuids[2]);
      const expected: string[] = [];
      for await (const entry of replica.entries()) expected.push(`${JSON.stringify(entryToJson(entry))}\n`);
      const chunks: Uint8Array[] = [];
      for await (const chunk of await entryLines(replica, undefined)) chunks.push(chunk);
      expect(Buffer.concat(chunks).toString()).toBe(expected.join(""));
      await replica.close();
    }),
    { numRuns: 30 },
  );
});
