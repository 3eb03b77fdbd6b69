import * as fc from "fast-check";
import { expect, test } from "vitest";
import { prefixesOf, spellingsOf } from "./unicode-spellings.js";

/** Letters and marks that compose, reorder, have canonical equivalents, or are excluded from composition. */
const CHARACTERS = [
  ..."aeuKüéêệẹÅ\u212b\u212a;\u037eάα\u1f71\u0301\u0341\u0302\u0308\u0323\u030a\u0344한하\u1112\u1161\u11abक\u0958\u093c😀",
];

const text = fc.array(fc.constantFrom(...CHARACTERS), { maxLength: 4 }).map((characters) => characters.join(""));

test("the Unicode spellings of a normalized string are all equivalent, and include the original string", async () => {
  await fc.assert(
    fc.property(text, (written) => {
      const spellings = spellingsOf(written.normalize(), 10_000);
      fc.pre(spellings !== undefined);
      expect(spellings).toContain(written);
      expect(new Set(spellings.map((one) => one.normalize()))).toEqual(new Set([written.normalize()]));
    }),
    { numRuns: 1_000 },
  );
});

test("a string always starts with one of the Unicode spellings of each prefix of its normalized form", async () => {
  await fc.assert(
    fc.property(text, fc.nat(3), (written, length) => {
      const prefixes = prefixesOf([...written.normalize()].slice(0, length + 1).join(""), 10_000);
      fc.pre(prefixes !== undefined);
      expect(prefixes.filter((prefix) => written.startsWith(prefix))).toHaveLength(1);
    }),
    { numRuns: 1_000 },
  );
});

test("lists the few Unicode spellings of a common name, but returns no list if there are too many spellings", () => {
  const names = ["Bern", "Zürich", "Nguyễn Thị Minh Khai", "東京", "김민준"];
  expect(names.map((name) => (spellingsOf(name, 1_024)?.length ?? Number.NaN) <= 32)).not.toContain(false);
  expect(spellingsOf("ü".repeat(11), 1_024)).toBeUndefined();
  expect(spellingsOf(`e${"\u0301\u0323".repeat(20)}`, 1_024)).toBeUndefined();
});
