import type { ConflictJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { conflictLines } from "./conflict-lines.js";
import { unreadText } from "./unread-text.js";

const unread = { scores: { merge: "example.com/best", versions: [{ ada: 9 }, { bob: 7 }] } };

it("lists the attributes that this node cannot read, if there are any", () => {
  expect(unreadText(unread)).toBe(', unread: "scores" (example.com/best)');
  expect([unreadText(undefined), unreadText({})]).toEqual(["", ""]);
});

it("lists unreadable attributes on each side of a conflict between whole entries", () => {
  const side = { uuid: "u", writtenAt: "t", server: "s" };
  const conflict: ConflictJson = {
    id: "deletion.u",
    kind: "deletion",
    uuid: "u",
    message: "changed while it was being deleted",
    winner: { ...side, deleted: true },
    losers: [{ ...side, attributes: {}, unread }],
    resolutions: [],
  };
  const style = { bold: String, dim: String, good: String, bad: String };
  const lines = conflictLines(conflict, style);
  expect(lines.find((line) => line.startsWith("lost"))).toContain('{}, unread: "scores" (example.com/best)');
  expect(lines.find((line) => line.startsWith("won"))).toMatch(/deleted$/);
});
