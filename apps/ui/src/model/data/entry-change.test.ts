import { describe, expect, it } from "vitest";
import { type EntryChange, operationOf, reversed } from "./entry-change.js";

const change: EntryChange = {
  uuid: "u",
  before: { attributes: { name: "a", old: 1, same: [1] } },
  after: { attributes: { name: "b", same: [1], more: true } },
};
const creation: EntryChange = { uuid: "u", before: undefined, after: { attributes: { name: "a" } } };

describe("entry changes", () => {
  it("writes only the changed attributes and sends their previous values", () => {
    expect(operationOf(change)).toEqual({
      op: "modify",
      uuid: "u",
      attributes: { name: "b", old: null, more: true },
      seen: { name: "a", old: 1 },
    });
  });

  it("replaces a hidden value and restores it on undo", () => {
    const chosen: EntryChange = {
      uuid: "u",
      before: { attributes: {}, hiddenValues: { product: "gone" } },
      after: { attributes: { product: "tea" } },
    };
    expect(operationOf(chosen)).toMatchObject({ attributes: { product: "tea" }, seen: { product: "gone" } });
    expect(operationOf(reversed(chosen))).toMatchObject({ attributes: { product: "gone" } });
  });

  it("undoes a change by reversing it, and restores a deleted entry with its UUID", () => {
    expect(operationOf(reversed(change))).toMatchObject({ attributes: { name: "a", old: 1, more: null } });
    expect(operationOf(reversed(creation))).toEqual({ op: "delete", uuid: "u" });
    expect(operationOf(reversed(reversed(creation)))).toEqual({
      op: "create",
      uuid: "u",
      attributes: { name: "a" },
      again: true,
    });
  });
});
