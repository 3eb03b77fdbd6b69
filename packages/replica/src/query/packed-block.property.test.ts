import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type PackedBlock, withChangedLines } from "./packed-block.js";

const uuid = fc.nat(60).map((number) => String.fromCharCode(4 * number).padEnd(16, "\xff"));
const text = fc.oneof(
  fc.constantFrom("", "\x1etea", "\x1e抹茶"),
  fc.nat(9_000).map((length) => "x".repeat(length)),
);
const changes = fc.array(fc.tuple(uuid, fc.option(text, { nil: undefined, freq: 3 })), { maxLength: 40 });

test("the blocks of a text index have the sorted lines of a plain map after any changes", async () => {
  await fc.assert(
    fc.property(fc.array(changes, { maxLength: 8 }), (batches) => {
      let blocks: readonly PackedBlock[] = [];
      const expected = new Map<string, string | undefined>();
      for (const batch of batches) {
        blocks = withChangedLines(blocks, new Map(batch));
        for (const [key, line] of batch) expected.set(key, line);
        const lines = blocks.flatMap((block) =>
          block.text
            .split("\n")
            .slice(0, -1)
            .map((line, at) => [block.keyAt(at), line]),
        );
        expect(lines).toEqual(
          [...expected].filter(([, line]) => line !== undefined).sort(([one], [other]) => (one < other ? -1 : 1)),
        );
        expect(blocks.filter(({ count }) => count === 0)).toEqual([]);
      }
    }),
  );
});
