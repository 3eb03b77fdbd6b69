import * as fc from "fast-check";
import { expect, it } from "vitest";
import { BatchBuffer } from "./batch-buffer.js";
import type { Operation } from "./store.js";

const bytes = (maxLength: number) => fc.uint8Array({ maxLength });
const operation = fc.record({ key: bytes(40), value: fc.option(bytes(3_000), { nil: undefined }) });

const plain = (operations: readonly Operation[]) =>
  operations.map(({ key, value }) => ({ key: [...key], value: value && [...value] }));

it("returns the operations added to a BatchBuffer since the last clear, in order", async () => {
  const buffer = new BatchBuffer();
  await fc.assert(
    fc.property(fc.array(operation), (operations) => {
      buffer.clear();
      buffer.add(operations);
      expect(plain(buffer.operations)).toEqual(plain(operations));
      expect(buffer.isEmpty).toBe(operations.length === 0);
    }),
  );
});

it("concatenates a value that is given in two parts", () => {
  const buffer = new BatchBuffer();
  buffer.put(Uint8Array.of(1), Uint8Array.of(2, 3), Uint8Array.of(4));
  expect(plain(buffer.operations)).toEqual([{ key: [1], value: [2, 3, 4] }]);
});
