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
