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

test("the lag is undefined while nothing is known", () => {
  expect(knowing({ isListening: true, entriesLeft: 3 })).toBeUndefined();
});

test("a node that was in sync a while ago has an upper bound for its lag, but no known lag", () => {
  expect(knowing({ wholeAtMicros: secondsAgo(40) })).toEqual({ seconds: 0, secondsMax: 40, changes: undefined });
});

test("a subscribed partner's silence means no changes until its heartbeat is due", () => {
  expect(knowing({ wholeAtMicros: secondsAgo(20), isListening: true })).toEqual({
    seconds: 0,
    secondsMax: 0,
    changes: 0,
  });
  expect(knowing({ wholeAtMicros: secondsAgo(40), isListening: true })).toMatchObject({ secondsMax: 10 });
});

test("a known missing change counts from its timestamp, and the upper bound is never smaller", () => {
  const known = { missingSinceMicros: secondsAgo(7), entriesLeft: 12 };
  expect(knowing(known)).toEqual({ seconds: 7, secondsMax: undefined, changes: 12 });
  expect(knowing({ ...known, wholeAtMicros: secondsAgo(2) })).toEqual({ seconds: 7, secondsMax: 7, changes: 12 });
});

test("a sync time that was recorded by a clock that was ahead counts as unknown", () => {
  expect(knowing({ wholeAtMicros: secondsAgo(-86_400) })).toBeUndefined();
  expect(knowing({ wholeAtMicros: secondsAgo(-1) })).toMatchObject({ secondsMax: 0 });
});
