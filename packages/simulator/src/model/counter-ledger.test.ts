import type { EntryState, ServerUuid, Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { CounterLedger } from "./counter-ledger.js";
import { History } from "./history.js";

const writer = "00000000-0000-4000-8000-000000000001" as ServerUuid;

/** Returns the contents of a disk on which one writer has added `increments` to a counter by the time `ts`. */
const disk = (ts: number, increments: number): EntryState[] => [
  {
    kind: "live",
    uuid: "00000000-0000-4000-8000-000000000002" as Uuid,
    createdAt: { ts: 1, server: writer },
    conflictOf: undefined,
    attributes: new Map([["hits", { counter: { totals: new Map([[writer, { ts, increments, decrements: 0 }]]) } }]]),
  },
];

const problemAfter = (survived: EntryState[], final: EntryState[]): string | undefined => {
  const ledger = new CounterLedger(new History());
  ledger.note(survived);
  return ledger.problemIn(final, () => false);
};

test("accepts the counter total that survived on a disk, and any later total that includes it", () => {
  expect([problemAfter(disk(5, 2), disk(5, 2)), problemAfter(disk(5, 2), disk(6, 3))]).toEqual([undefined, undefined]);
});

test("rejects an outdated counter total, a missing entry, and a later total from a forked history", () => {
  for (const final of [disk(4, 1), [], disk(6, 2)]) expect(problemAfter(disk(5, 2), final)).toMatch(/surviving disk/);
});

test("does not require increments whose only copy was on a lost disk", () => {
  const ledger = new CounterLedger(new History());
  ledger.note(disk(5, 2));
  ledger.recount([disk(4, 1)]);
  expect(ledger.problemIn(disk(4, 1), () => false)).toBeUndefined();
});

test("requires a total to keep its amount when its timestamp is corrected", () => {
  const history = new History();
  const ledger = new CounterLedger(history);
  ledger.note(disk(900, 2));
  history.restamps.add(0, writer, 50, []);
  expect(ledger.problemIn(disk(6, 2), () => false)).toBeUndefined();
  expect(ledger.problemIn(disk(6, 1), () => false)).toMatch(/surviving disk/);
});
