import { type AttributeState, COUNTED, counterValue, type ServerUuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { clientRowOf, countedIn, countedRowsOf, encodeRows, sumOfRows } from "./client-counts.js";
import { withCounted, writeClientTotal, writeCounts, writeNamed } from "./merge-type-writes.js";
import * as notes from "./note-rows.js";
import { addProvisionalParts } from "./provisional-totals.js";

const changeOf = (server: number, ts: number) => ({
  server: `0000000${server}-0000-4000-8000-000000000000` as ServerUuid,
  ts,
});

type Change = ReturnType<typeof changeOf>;

const totalOf = (state: AttributeState, by: string) => {
  const [step, total] = clientRowOf(state, by);
  return { step, total };
};

/** Adds `count` provisional increments of 1. */
const addParts = (state: AttributeState, by: string, count: number, change: Change): AttributeState => {
  const [rows, known] = [countedRowsOf(state), totalOf(state, by)];
  const parts = Array.from({ length: count }, (_, at) => ({ by, step: known.step + 1 + at, increment: 1 }));
  const { totals } = addProvisionalParts(rows, parts, () => known);
  const marked = writeNamed(withCounted(state, 0, change), COUNTED, encodeRows(rows), change);
  return writeCounts(marked, totals, change) ?? marked;
};

describe.for([false, true])("a counter with many provisional increments (compact: %s)", (isCompact) => {
  const add = (state: AttributeState, by: string, amount: number, change: Change, stepCount = 1): AttributeState => {
    const known = totalOf(state, by);
    const count = { by, step: known.step + stepCount, total: known.total + amount };
    return (isCompact ? writeClientTotal(state, count, change) : writeCounts(state, [count], change)) ?? state;
  };
  const start = (): AttributeState => addParts(add({}, "eve", 5, changeOf(1, 1)), "eve", 600, changeOf(1, 2));

  test.for([
    ["ann", 1],
    ["eve", 1],
    ["eve", 0],
  ] as const)("is decoded only a few times for 200 totals of %s that advance by %i", ([by, stepCount]) => {
    let state = start();
    const decode = vi.spyOn(notes, "noteRows");
    onTestFinished(() => decode.mockRestore());
    for (let count = 0; count < 200; count += 1) state = add(state, by, 1, changeOf(1, 3), stepCount);
    expect(countedIn(state)).toBe(605 + 200 * stepCount);
    const largeCount = decode.mock.calls.filter(([values]) => values.some(({ length }) => length > 1_000)).length;
    expect(largeCount).toBeGreaterThan(0);
    expect(largeCount).toBeLessThan(10);
  });

  test("has the value and the totals that its stored rows say, after any writes", async () => {
    const write = fc.record({
      by: fc.constantFrom("ann", "ann", "bob", "eve"),
      server: fc.constantFrom(1, 1, 1, 2),
      amount: fc.oneof(fc.integer({ min: -200, max: 200 }), fc.integer()),
      partCount: fc.constantFrom(0, 0, 0, 0, 2),
    });
    const check = fc.property(fc.array(write, { minLength: 5, maxLength: 15 }), (writes) => {
      let state = addParts(start(), "former", 600, changeOf(1, 3));
      let expected = 1_205;
      for (const [at, { amount, by, partCount, server }] of writes.entries()) {
        const change = changeOf(server, 4 + at);
        state = partCount > 0 ? addParts(state, by, partCount, change) : add(state, by, amount, change);
        expected += partCount || amount;
        const rows = countedRowsOf(state);
        const stored = (state.counter ? counterValue(state.counter) : 0) + sumOfRows(rows);
        expect([countedIn(state), stored]).toEqual([expected, expected]);
        for (const one of ["ann", "bob", "eve"])
          expect(clientRowOf(state, one)).toEqual(rows.get(`+${one}`) ?? [-1, 0]);
      }
    });
    await fc.assert(check, { numRuns: 8 });
  });
});
