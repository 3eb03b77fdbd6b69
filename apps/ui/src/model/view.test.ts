import type { Overview } from "@concordat/cli";
import { expect, it } from "vitest";
import { partnerAnswer, statusAnswer } from "../testing/status-answer.js";
import { EMPTY_VIEW, nextView, type View, type ViewEvent } from "./view.js";

const overview: Overview = {
  at: "2026-11-27T12:00:00.000Z",
  status: statusAnswer({ partners: [partnerAnswer("repl://b:1", { lag: { seconds: 1, changes: 2 } })] }),
  findings: [],
  commandSuffix: "",
};

const after = (...events: readonly ViewEvent[]): View => events.reduce(nextView, EMPTY_VIEW);

const gone = (nowMs: number): ViewEvent => ({
  kind: "problem",
  status: 503,
  message: "gone",
  remedy: "start it",
  nowMs,
});

it("keeps the last status while the daemon is down, and recovers when it restarts", () => {
  const view = after({ kind: "overview", overview }, gone(10), gone(20));
  expect(view.connection).toEqual({ kind: "daemon-gone", message: "gone", remedy: "start it", sinceMs: 10 });
  expect(view.overview).toBe(overview);
  expect(nextView(view, { kind: "overview", overview }).connection).toEqual({ kind: "live" });
});

it("distinguishes a stopped daemon from a stopped `concordat ui`", () => {
  const view = after({ kind: "overview", overview }, { kind: "no-answer", nowMs: 5 }, { kind: "no-answer", nowMs: 6 });
  expect(view.connection).toEqual({ kind: "page-gone", sinceMs: 5 });
  expect(nextView(view, gone(7)).connection).toMatchObject({ kind: "daemon-gone", sinceMs: 7 });
});

it.each([401, 403])("reports an invalid session after HTTP status %d", (status) => {
  expect(after({ kind: "problem", status, message: "no", remedy: undefined, nowMs: 0 }).connection.kind).toBe(
    "shut-out",
  );
});

it("records a lag sample for each partner on every poll, using the node's clock", () => {
  const { lags } = after({ kind: "overview", overview }, { kind: "overview", overview });
  expect(lags.get("repl://b:1")).toEqual({ atMs: [1_795_780_800_000, 1_795_780_800_000], lagMs: [1_000, 1_000] });
});
