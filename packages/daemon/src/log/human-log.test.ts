import { expect, it } from "vitest";
import { humanLogLine } from "./human-log.js";

const LINE = JSON.stringify({
  level: "warn",
  time: "2026-01-02T03:04:05.678Z",
  event: "partner_failed",
  origin: "repl://b:8444",
  failures: 3,
  msg: "cannot reach b",
});

it("formats a log line with its time, level, message and fields, but not the event name", () => {
  expect(humanLogLine(LINE, false)).toBe("03:04:05 warn  cannot reach b  origin=repl://b:8444 failures=3");
});

it("includes an error's stack trace in the log line", () => {
  const line = JSON.stringify({ level: "fatal", time: "", msg: "exiting", err: { stack: "Error: x\n    at y" } });
  expect(humanLogLine(line, false)).toBe(" fatal exiting\nError: x\n    at y");
});

it("colours the log level only when colour is enabled", () => {
  expect(humanLogLine(LINE, true)).toContain("\u001b[33mwarn");
  expect(humanLogLine(LINE, false)).not.toContain("\u001b");
});
