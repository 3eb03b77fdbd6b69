import { expect, test } from "vitest";
import { type PullKnowledge, pullLag } from "./pull-lag.js";

const NOW = 1_700_000_000_000_000;
const secondsAgo = (seconds: number): number => NOW - seconds * 1_000_000;

const knowing = (known: Partial<PullKnowledge>) =>
  pullLag({
    missingSinceMicros: undefined,
    wholeAtMicros: undefined,
    entriesLeft: undefined,
    isListening: false,
    nowMicros: NOW,
    ...known,
  });

test("the lag is undefined until there is information about the partner", () => {
  expect(knowing({ isListening: true, entriesLeft: 3 })).toBeUndefined();
});

test("only an upper bound for the lag is known if the node was last in sync some time ago", () => {
  expect(knowing({ wholeAtMicros: secondsAgo(40) })).toEqual({ seconds: 0, secondsMax: 40, changes: undefined });
});

test("a subscribed node assumes that a silent partner has no changes until the next heartbeat is due", () => {
  expect(knowing({ wholeAtMicros: secondsAgo(20), isListening: true })).toEqual({
    seconds: 0,
    secondsMax: 0,
    changes: 0,
  });
  expect(knowing({ wholeAtMicros: secondsAgo(40), isListening: true })).toMatchObject({ secondsMax: 10 });
});

test("the lag is measured from the oldest known missing change, and never exceeds its upper bound", () => {
  const known = { missingSinceMicros: secondsAgo(7), entriesLeft: 12 };
  expect(knowing(known)).toEqual({ seconds: 7, secondsMax: undefined, changes: 12 });
  expect(knowing({ ...known, wholeAtMicros: secondsAgo(2) })).toEqual({ seconds: 7, secondsMax: 7, changes: 12 });
});

test("a sync time recorded while the clock was ahead is treated as unknown", () => {
  expect(knowing({ wholeAtMicros: secondsAgo(-86_400) })).toBeUndefined();
  expect(knowing({ wholeAtMicros: secondsAgo(-1) })).toMatchObject({ secondsMax: 0 });
});
