import type { Uuid } from "@concordat/replica/portable";
import { expect, test } from "vitest";
import { takeExpired } from "./expiry.js";
import { Outbox } from "./outbox.js";
import type { LocalTransaction } from "./rows.js";
import { type State, stateOf, TRANSITIONS } from "./states.js";
import { Transitions } from "./transitions.js";

const DAY_MICROS = 86_400_000_000;
const CONFIRMATION = { token: "token", micros: 0 };
const WRITE: LocalTransaction = {
  nonce: 1,
  madeMicros: 0,
  operations: [{ op: "delete", kind: "task", uuid: "a" as Uuid, changes: {} }],
};

const onDay = (day: number) => ({ micros: day * DAY_MICROS, deviceMicros: day * DAY_MICROS });

const createStore = () => {
  const rows = new Map<string, unknown>();
  const store = { reads: 0, progress: { reflected: 0, confirmed: 0, next: 1 } };
  const outbox = new Outbox({
    row: (key) => {
      store.reads += 1;
      return rows.get(key);
    },
    keys: (prefix) => [...rows.keys()].filter((key) => key.startsWith(prefix) && rows.get(key)),
    progress: () => store.progress,
  });
  const commit = (change: (update: Transitions) => Transitions): void => {
    const update = change(new Transitions(outbox));
    store.progress = update.progress;
    for (const [key, row] of update.rows) {
      rows.set(key, row);
      outbox.observeChange(key);
    }
  };
  return { commit, outbox, store };
};

test("a transaction passes through the states of the table", () => {
  const { commit, outbox, store } = createStore();
  const statesNow = (): State[] => [
    ...outbox.rejections.map((): State => "rejected"),
    ...outbox.pending(0).flatMap((one) => (one ? stateOf(one, store.progress) : [])),
  ];
  const unused = new Set(TRANSITIONS);
  const step = (name: string, change: (update: Transitions) => Transitions, expected: State[]): void => {
    const before = statesNow();
    commit(change);
    expect(statesNow()).toEqual(expected);
    const isWithin = (states: State[], ...lists: (readonly State[])[]) =>
      states.every((one) => lists.flat().includes(one));
    const row = TRANSITIONS.find(
      ({ by, from, to }) => by === name && isWithin(before, from, expected) && isWithin(expected, to, before),
    );
    expect(row, name).toBeDefined();
    if (row) unused.delete(row);
  };
  step("append", (update) => update.append([WRITE]), ["ready"]);
  step("markSent", (update) => update.markSent(update.pending()), ["inDoubt"]);
  step("markUnapplied", (update) => update.markUnapplied(update.pending()), ["ready"]);
  step("markSent", (update) => update.markSent(update.pending()), ["inDoubt"]);
  step("confirm", (update) => update.confirm(1, CONFIRMATION), ["confirmed"]);
  step("confirm", (update) => update.confirm(0, CONFIRMATION), ["inDoubt"]);
  step("reject", (update) => update.reject(update.pending(), { code: "not_allowed" }), ["rejected", "placeholder"]);
  step("discard", (update) => update.discard(outbox.rejections), ["placeholder"]);
  step("confirm", (update) => update.confirm(1, CONFIRMATION), ["confirmed"]);
  store.progress = { ...store.progress, reflected: 1 };
  step("forget", (update) => update.forget([...outbox.kept()]), []);
  expect([...unused]).toEqual([]);
});

test("a request reads no more rows as the kept transactions grow, even while some expire", () => {
  const [few, many] = [10, 1_000].map((count) => {
    const { commit, outbox, store } = createStore();
    commit((update) => update.append(Array(count).fill(WRITE)).confirm(2, CONFIRMATION));
    commit((update) => update.confirm(count, { ...CONFIRMATION, micros: 2 * DAY_MICROS }));
    expect(outbox.floor(onDay(6))).toBe(1);
    store.reads = 0;
    commit((update) => update.forget(takeExpired(outbox.kept(), onDay(7))));
    expect([outbox.queued(2), outbox.floor(onDay(7))]).toEqual([undefined, 3]);
    return store.reads;
  });
  expect(many).toBe(few);
});
