import { describe, expect, it } from "vitest";
import { type EntryChange, holds, operationOf, reversed } from "./entry-change.js";

const change: EntryChange = {
  uuid: "u",
  before: { attributes: { name: "a", old: 1, same: [1] } },
  after: { attributes: { name: "b", same: [1], more: true } },
};
const creation: EntryChange = { uuid: "u", before: undefined, after: { attributes: { name: "a" } } };
const never = (): boolean => false;

describe("entry changes", () => {
  it("writes only the changed attributes and sends their previous values", () => {
    expect(operationOf(change, undefined)).toEqual({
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
    expect(operationOf(chosen, undefined)).toMatchObject({ attributes: { product: "tea" }, seen: { product: "gone" } });
    expect(operationOf(reversed(chosen), undefined)).toMatchObject({ attributes: { product: "gone" } });
  });

  it("undoes a change by reversing it, and restores a deleted entry with its UUID", () => {
    expect(operationOf(reversed(change), undefined)).toMatchObject({ attributes: { name: "a", old: 1, more: null } });
    expect(operationOf(reversed(creation), '"v"')).toEqual({ op: "delete", uuid: "u", ifMatch: '"v"' });
    expect(operationOf(reversed(reversed(creation)), undefined)).toEqual({
      op: "create",
      uuid: "u",
      attributes: { name: "a" },
      again: true,
    });
  });

  it("detects that a change was overwritten, but ignores other people's additions to a set", () => {
    const now = { attributes: { name: "b", same: [2], more: true, other: 1 } };
    expect(holds(change, now, never)).toBe(true);
    expect(holds(change, { attributes: { ...now.attributes, name: "c" } }, never)).toBe(false);
    expect(holds(change, { attributes: { ...now.attributes, name: "c" } }, (name) => name === "name")).toBe(true);
    expect([holds(change, undefined, never), holds(reversed(creation), undefined, never)]).toEqual([false, true]);
    expect([holds(creation, { attributes: { name: "a" } }, never), holds(creation, now, never)]).toEqual([true, false]);
  });
});
