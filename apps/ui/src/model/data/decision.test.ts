import type { ConflictJson, Json } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { choicesOf, type Decision, decisionsOf, decisionText, sideTexts } from "./decision.js";

const side = { uuid: "u", writtenAt: "2026-11-27T12:00:00.000000Z", server: "s" };

const conflict = (more: Partial<ConflictJson>): ConflictJson => ({
  id: "overwrite.u.title",
  kind: "overwrite",
  uuid: "u",
  message: "written at once",
  winner: { ...side, value: "won" },
  losers: [{ ...side, value: "lost" }],
  resolutions: ["keep-winner", "keep-loser", "restore"],
  ...more,
});

const choices = (one: ConflictJson): ReturnType<typeof choicesOf> => choicesOf({ id: one.id, conflicts: [one] });

it("groups conflicts with the same cause into one decision and resolves them together", () => {
  const reference = (uuid: string, target: string): ConflictJson =>
    conflict({
      id: `reference.${target}.${uuid}.product`,
      cause: `reference.${target}`,
      kind: "reference",
      uuid,
      resolutions: ["keep-winner"],
    });
  const decisions = decisionsOf([reference("a", "tea"), reference("b", "cup"), reference("c", "tea"), conflict({})]);
  expect(decisions.map(({ id, conflicts }) => [id, conflicts.length])).toEqual([
    ["reference.tea", 2],
    ["reference.cup.b.product", 1],
    ["overwrite.u.title", 1],
  ]);
  const [first] = decisions as readonly [Decision];
  expect(decisionText(first, new Map())).toBe(
    "The referenced entry has been purged or has not been replicated yet, but 2 entries refer to it.",
  );
  expect(choicesOf(first).map(({ label, twin }) => [label, twin("")])).toEqual([
    ["Remove the reference", "concordat conflicts resolve reference.tea --keep winner"],
  ]);
});

it.each([
  [["order", "order"], "2 orders refer"],
  [["delivery", "delivery"], "2 deliveries refer"],
  [["address", "address"], "2 addresses refer"],
  [["settings", "settings"], "2 settings refer"],
  [["order", "offer"], "2 entries refer"],
  [["order"], "this order refers"],
])("describes a deleted entry that is referenced by entries of the kinds %j", (kinds, words) => {
  const entries = new Map(kinds.map((kind, at) => [`u${at}`, { attributes: { kind } }]));
  const target = { ...side, attributes: { name: "Assam" } };
  const conflicts = [...entries.keys()].map((uuid) => conflict({ kind: "reference", cause: "tea", uuid, target }));
  expect(decisionsOf(conflicts).map((one) => decisionText(one, entries))).toEqual([
    `Assam was deleted, but ${words} to it.`,
  ]);
});

it("offers each conflict resolution with its request body and equivalent command", () => {
  expect(choices(conflict({})).map(({ body, label, twin }) => [body, label, twin(" -c /a.toml")])).toEqual([
    [
      { action: "keep-winner" },
      "Keep the winner",
      "concordat conflicts resolve overwrite.u.title --keep winner -c /a.toml",
    ],
    [
      { action: "keep-loser" },
      "Keep the loser",
      "concordat conflicts resolve overwrite.u.title --keep loser -c /a.toml",
    ],
    [{ action: "restore" }, "Keep both", "concordat conflicts resolve overwrite.u.title --restore -c /a.toml"],
  ]);
});

it("offers a separate choice for each losing value", () => {
  const losers = [
    { ...side, value: 1 },
    { ...side, value: 2 },
  ];
  expect(
    choices(conflict({ losers, resolutions: ["keep-winner", "keep-loser"] })).map(({ body, label, twin }) => [
      body,
      label,
      twin(""),
    ]),
  ).toEqual([
    [{ action: "keep-winner" }, "Keep the winner", "concordat conflicts resolve overwrite.u.title --keep winner"],
    [
      { action: "keep-loser", loser: 0 },
      "Keep the loser (1)",
      "concordat conflicts resolve overwrite.u.title --keep loser --loser 0",
    ],
    [
      { action: "keep-loser", loser: 1 },
      "Keep the loser (2)",
      "concordat conflicts resolve overwrite.u.title --keep loser --loser 1",
    ],
  ]);
});

it("offers no choices if a conflict has no known resolution", () => {
  expect(choices(conflict({ resolutions: [] }))).toEqual([]);
  expect(choices(conflict({ resolutions: ["of-a-later-version"] }))).toEqual([]);
});

it("says that keeping the losing value restores a deleted entry", () => {
  const [choice] = choices(conflict({ winner: { ...side, deleted: true }, resolutions: ["keep-loser"] }));
  expect(choice?.meaning).toBe("restores the deleted entry");
});

it("quotes a conflict ID for the shell", () => {
  const [choice] = choices(conflict({ id: "overwrite.u.it's $(x)" }));
  expect(choice?.twin("")).toBe("concordat conflicts resolve 'overwrite.u.it'\\''s $(x)' --keep winner");
});

it('formats conflicting values as plain strings, as JSON, or as "removed" or "deleted"', () => {
  const texts = (...values: readonly Json[]): readonly string[] =>
    sideTexts(values.map((value) => ({ ...side, value })));
  expect([texts("a", "b"), texts("5", 5), texts(false)]).toEqual([["a", "b"], ['"5"', "5"], ["false"]]);
  expect(sideTexts([{ ...side, attributes: { title: "x" } }])[0]).toContain('"title": "x"');
  expect(
    sideTexts([
      { ...side, removed: true },
      { ...side, deleted: true },
    ]),
  ).toEqual(["removed", "deleted"]);
});
