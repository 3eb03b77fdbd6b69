import type { ConflictJson, Json } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { choicesOf } from "./conflict-choices.js";
import { type Decision, decisionsOf, decisionText, type Entries, sideTexts } from "./decision.js";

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

const NO_SCHEMA = { attributes: {} };

const choices = (one: ConflictJson, entries: Entries = new Map()): ReturnType<typeof choicesOf> =>
  choicesOf({ id: one.id, conflicts: [one] }, entries, NO_SCHEMA);

const labels = (one: ConflictJson, entries?: Entries) => choices(one, entries).map(({ label }) => label);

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
  expect(choicesOf(first, new Map(), NO_SCHEMA).map(({ label, twin }) => [label, twin("")])).toEqual([
    ["Remove the references", "concordat conflicts resolve reference.tea --keep winner"],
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
    [{ action: "keep-winner" }, "Keep won", "concordat conflicts resolve overwrite.u.title --keep winner -c /a.toml"],
    [{ action: "keep-loser" }, "Use lost", "concordat conflicts resolve overwrite.u.title --keep loser -c /a.toml"],
    [{ action: "restore" }, "Keep both", "concordat conflicts resolve overwrite.u.title --restore -c /a.toml"],
  ]);
});

it("offers a separate choice for each losing value", () => {
  const losers = [
    { ...side, value: 1 },
    { ...side, value: 2 },
  ];
  expect(
    choices(conflict({ winner: { ...side, value: 0 }, losers, resolutions: ["keep-winner", "keep-loser"] })).map(
      ({ body, label, twin }) => [body, label, twin("")],
    ),
  ).toEqual([
    [{ action: "keep-winner" }, "Keep 0", "concordat conflicts resolve overwrite.u.title --keep winner"],
    [
      { action: "keep-loser", loser: 0 },
      "Use 1",
      "concordat conflicts resolve overwrite.u.title --keep loser --loser 0",
    ],
    [
      { action: "keep-loser", loser: 1 },
      "Use 2",
      "concordat conflicts resolve overwrite.u.title --keep loser --loser 1",
    ],
  ]);
});

it("offers no choices if a conflict has no known resolution", () => {
  expect(choices(conflict({ resolutions: [] }))).toEqual([]);
  expect(choices(conflict({ resolutions: ["of-a-later-version"] }))).toEqual([]);
});

it("labels a deleted entry using its last values", () => {
  const losers = [{ ...side, attributes: { name: "Assam" } }];
  expect(labels(conflict({ kind: "deletion", winner: { ...side, deleted: true }, losers }))).toEqual([
    "Keep Assam deleted",
    "Restore Assam",
  ]);
});

it("labels the choices for removed values and long values without quoting the value", () => {
  const attribute = "note";
  expect(labels(conflict({ attribute, losers: [{ ...side, removed: true }] }))[1]).toBe("Remove note");
  expect(labels(conflict({ attribute, winner: { ...side, removed: true } }))[0]).toBe("Keep note removed");
  expect(labels(conflict({ losers: [{ ...side, value: "long ".repeat(9) }] })).slice(0, 2)).toEqual([
    "Keep the current value",
    "Use the other value",
  ]);
});

it("shows the names of both entries in a uniqueness conflict", () => {
  const [winner, loser] = ["first", "second"].map((uuid) => ({ ...side, uuid, value: "T-2" }));
  const unique = conflict({ kind: "unique", attribute: "sku", ...(winner && loser && { winner, losers: [loser] }) });
  const named = (...names: readonly string[]): Entries =>
    new Map(["first", "second"].map((uuid, at) => [uuid, { attributes: { name: names[at] ?? "" } }]));
  expect(labels(unique, named("Punch", "Box"))).toEqual(["Keep T-2 on Punch", "Move T-2 to Box"]);
  expect(labels(unique, named("Box", "Box"))).toEqual(["Keep T-2 on Box (first)", "Move T-2 to Box (second)"]);
});

it("does not offer to remove a reference that the node would keep", () => {
  const reference = conflict({ kind: "reference", attribute: "product", resolutions: ["keep-winner"] });
  const referrer = (hidden: readonly string[]): Entries => new Map([["u", { attributes: {}, hidden }]]);
  expect(labels(reference, referrer(["product"]))).toEqual(["Remove the reference"]);
  expect(labels(reference, referrer([]))).toEqual(["Keep the broken reference"]);
});

it("quotes a conflict ID for the shell", () => {
  const [choice] = choices(conflict({ id: "overwrite.u.it's $(x)" }));
  expect(choice?.twin("")).toBe("concordat conflicts resolve 'overwrite.u.it'\\''s $(x)' --keep winner");
});

it("formats conflicting values as JSON only if their types differ", () => {
  const texts = (...values: readonly Json[]): readonly string[] =>
    sideTexts(values.map((value) => ({ ...side, value })));
  expect([texts("a", "b"), texts("5", 5), texts(false)]).toEqual([["a", "b"], ['"5"', "5"], ["no"]]);
  expect(texts(14.95, 13.5)).toEqual(["14.95", "13.50"]);
  expect(sideTexts([{ ...side, removed: true }])).toEqual(["no value"]);
});

it("offers to merge a creation conflict in the area of either version", () => {
  const creation = conflict({ id: "creation.u", kind: "creation", resolutions: ["merge"] });
  expect(choices(creation).map(({ body, twin }) => [body, twin("")])).toEqual([
    [{ action: "merge" }, "concordat conflicts resolve creation.u --merge"],
    [{ action: "merge", loser: 0 }, "concordat conflicts resolve creation.u --merge --loser 0"],
  ]);
});

it("says that a restore has caused waiting writes, and how many entries a rejection deletes", () => {
  const forbidden = conflict({ kind: "waiting", message: "The site repl://north sent changes." });
  const message = `${forbidden.message} This happens after a restore, so rejecting the changes deletes it.`;
  const textOf = (...conflicts: Decision["conflicts"]) => decisionText({ id: "waiting.tag", conflicts }, new Map());
  expect(textOf(forbidden)).not.toMatch(/restore|deletes/);
  expect(textOf(forbidden, { ...forbidden, message })).toMatch(/after a restore.* deletes 1 entry/);
});
