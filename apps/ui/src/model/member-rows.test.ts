import type { MemberJson } from "@concordat/daemon";
import { expect, it } from "vitest";
import { memberRows } from "./member-rows.js";

const nowMs = Date.parse("2026-11-27T12:00:00.000Z");
const member = (name: string, more: Partial<MemberJson> = {}): MemberJson => ({
  id: name.repeat(8),
  origin: `repl://${name}:8444`,
  role: "administrator",
  isSelf: false,
  certificates: [],
  ...more,
});
const reportAt = (at: string): NonNullable<MemberJson["report"]> => ({
  at,
  version: "1",
  certificateEnds: at,
  pullsFrom: [
    { origin: "repl://a:8444", state: "in-sync" },
    { origin: "repl://b:8444", state: "never-connected" },
  ],
});

it("shows the areas of a site, and does not offer to promote or rename it", () => {
  const site = { attribute: "area", reads: ["all", "shop-7"], writes: [] };
  const members = [member("a", { isSelf: true }), member("b", { origin: "shop-7", role: "reader", site })];
  expect(memberRows({ members, waiting: [], recoveries: [], isInUseElsewhere: false }, nowMs)[1]).toMatchObject({
    role: "site that reads all, shop-7, and writes nothing",
    canPromote: false,
    canRename: false,
  });
});

it("shows the state of each member from its last report", () => {
  const members = [
    member("a", { isSelf: true }),
    member("b", { answers: true, report: reportAt("2026-11-27T11:59:50.000Z") }),
    member("c", { answers: false, report: reportAt("2026-11-27T11:00:00.000Z") }),
    member("d"),
  ];
  const rows = memberRows({ members, waiting: [], recoveries: [], isInUseElsewhere: false }, nowMs);
  expect(rows.map(({ state }) => state)).toEqual([
    "this node",
    "up",
    expect.stringMatching(/^not responding, seen /),
    "no report yet",
  ]);
  expect(rows[1]?.pullsFrom).toEqual(["repl://a:8444", "repl://b:8444: never connected"]);
});

it("lets administrators change any member, and lets other members only rename themselves", () => {
  const canRemove = (role: MemberJson["role"]) =>
    memberRows(
      {
        members: [member("a", { isSelf: true, role }), member("b", { role: "writer" })],
        waiting: [],
        recoveries: [],
        isInUseElsewhere: false,
      },
      nowMs,
    ).map((row) => [row.canRename, row.canRemove, row.canPromote]);
  expect(canRemove("administrator")).toEqual([
    [true, false, false],
    [true, true, true],
  ]);
  expect(canRemove("writer")).toEqual([
    [true, false, false],
    [false, false, false],
  ]);
});

it("does not offer to rename or promote an outbound-only node", () => {
  const members = [member("a", { isSelf: true }), member("b", { origin: "anna-laptop", role: "writer" })];
  const [, laptop] = memberRows({ members, waiting: [], recoveries: [], isInUseElsewhere: false }, nowMs);
  expect(laptop).toMatchObject({ name: "anna-laptop", canRename: false, canPromote: false, canRemove: true });
});

it("does not report an offline outbound-only node as a problem", () => {
  const members = [member("b", { origin: "anna-laptop", report: reportAt("2026-11-27T03:00:00.000Z") })];
  const [laptop] = memberRows({ members, waiting: [], recoveries: [], isInUseElsewhere: false }, nowMs);
  expect(laptop).toMatchObject({ state: expect.stringMatching(/^offline, seen /), tone: "well" });
});
