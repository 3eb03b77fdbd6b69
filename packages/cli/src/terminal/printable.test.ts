import * as fc from "fast-check";
import { expect, test } from "vitest";
import { shownOnTerminal } from "./printable.js";

test("escapes all terminal control characters without changing the meaning of JSON", async () => {
  const text = fc.string({
    unit: fc.oneof(fc.constantFrom("\u001b", "\u009b", "\u202e", "\u200d", "\u{e0001}"), fc.string({ maxLength: 3 })),
  });
  await fc.assert(
    fc.property(text, (value) => {
      const shown = shownOnTerminal(JSON.stringify({ value }, null, 2));
      expect(shown).not.toMatch(/(?!\n)[\p{Cc}\p{Cf}]/u);
      expect(JSON.parse(shown)).toEqual({ value });
    }),
  );
});

test("keeps line breaks, tabs and the CLI's own colour codes", () => {
  const line = "\u001b[32mok\u001b[0m\tnode\nnext";
  expect(shownOnTerminal(line)).toBe(line);
  expect(shownOnTerminal("\u001b[2J")).toBe("\\u001b[2J");
});
