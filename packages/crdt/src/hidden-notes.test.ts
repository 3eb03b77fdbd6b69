import { expect, it } from "vitest";
import { ASSIGNED, COUNTED, HIDDEN_NOTES } from "./hidden-notes.js";

it.each([ASSIGNED, COUNTED])(
  "restamping corrects the timestamps in %s metadata, but leaves a client's sequence numbers unchanged",
  (type) => {
    const rows = [
      ["", 900, 5],
      ["+till", 900, 7],
    ];
    const restamped = HIDDEN_NOTES.get(type)?.restamped(rows, { timeOf: () => 100, changeOf: (changeId) => changeId });
    expect(restamped).toEqual([["", 100, 5], rows[1]]);
  },
);

it.each([...HIDDEN_NOTES])("restamping leaves a malformed %s note unchanged", (_, { restamped }) => {
  const how = { timeOf: () => 100, changeOf: () => expect.unreachable() };
  for (const value of [1, "text", {}, [{}, true, [true]], [[{ toString: 1 }, "late"]]])
    expect(restamped(value, how)).toEqual(value);
});
