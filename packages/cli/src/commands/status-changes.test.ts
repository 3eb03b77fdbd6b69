import type { NodeStatus } from "@concordat/daemon";
import { expect, it } from "vitest";
import { stateChanges } from "./status-changes.js";

const status = (health: "ok" | "degraded", states: Readonly<Record<string, string>>): NodeStatus =>
  ({
    health,
    verdict: `is ${health}`,
    partners: Object.entries(states).map(([origin, state]) => ({ origin, state, message: `now ${state}` })),
  }) as unknown as NodeStatus;

const changes = (...[before, after]: Parameters<typeof stateChanges>) =>
  stateChanges(before, after).map(({ of, from, to }) => [of, from, to]);

it("reports all states initially, and only state changes afterwards", () => {
  const first = status("ok", { b: "in-sync", c: "in-sync" });
  expect(changes(undefined, first)).toEqual([
    ["node", undefined, "ok"],
    ["b", undefined, "in-sync"],
    ["c", undefined, "in-sync"],
  ]);
  expect(changes(first, status("ok", { b: "in-sync", c: "in-sync" }))).toEqual([]);
  expect(changes(first, status("degraded", { b: "in-sync", c: "unreachable" }))).toEqual([
    ["node", "ok", "degraded"],
    ["c", "in-sync", "unreachable"],
  ]);
});

it("reports added and removed partners", () => {
  expect(changes(status("ok", { b: "in-sync" }), status("ok", { c: "never-connected" }))).toEqual([
    ["c", undefined, "never-connected"],
    ["b", "in-sync", undefined],
  ]);
});

it("reports a stopped daemon once, and does not report its partners as changed", () => {
  const stopped = { stopped: "The daemon is not running" };
  expect(changes(status("ok", { b: "in-sync" }), stopped)).toEqual([["node", "ok", "stopped"]]);
  expect(changes(stopped, stopped)).toEqual([]);
  expect(changes(stopped, status("ok", { b: "in-sync" }))).toEqual([
    ["node", "stopped", "ok"],
    ["b", undefined, "in-sync"],
  ]);
});
