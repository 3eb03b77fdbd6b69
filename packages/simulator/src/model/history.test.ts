import type { ServerUuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { History } from "./history.js";

const server = "11111111-0000-4000-8000-000000000000" as ServerUuid;

const historyOf = (...times: readonly number[]): History => {
  const history = new History();
  write(history, ...times);
  return history;
};

const write = (history: History, ...times: readonly number[]): void => {
  for (const ts of times)
    history.add({ ts, server, node: 0, operations: [], status: "acknowledged", mayBeMissing: false });
};

test("a disk that was rolled back may lose only the changes made after the image was taken", () => {
  const history = historyOf(10, 20, 30);
  history.fork(server, 20);
  expect(history.changes.map(({ mayBeMissing }) => mayBeMissing)).toEqual([false, false, true]);
});

test("a rolled-back disk does not fork the history until the next write", () => {
  const history = historyOf(10, 20);
  history.fork(server, 20);
  expect(history.hasTwoHistories).toBe(false);
  write(history, 30);
  expect(history.hasTwoHistories).toBe(true);
});

test("two histories count as interleaved once the newer history reuses timestamps from the older history", () => {
  const history = historyOf(10, 20, 30);
  history.fork(server, 10);
  write(history, 31);
  expect(history.isForkInterleaved).toBe(false);
  write(history, 25);
  expect(history.isForkInterleaved).toBe(true);
});
