import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { shortTimeText, typedEndTime, typedTime } from "./typed-time.js";

beforeAll(() => void vi.stubEnv("TZ", "Europe/Zurich"));
afterAll(() => void vi.unstubAllEnvs());

const NOW = new Date("2026-11-05T11:30:00Z");

it.each([
  ["10:00", "2026-11-05T09:00:00.000Z"],
  ["9:05:07", "2026-11-05T08:05:07.000Z"],
  ["2026-07-01 10:00", "2026-07-01T08:00:00.000Z"],
  ["2026-07-01", "2026-06-30T22:00:00.000Z"],
  ["90m", "2026-11-05T10:00:00.000Z"],
  ["2026-11-05T10:14:02.000001Z", "2026-11-05T10:14:02.000001Z"],
])("parses the time %s as %s", (text, expected) => {
  expect(typedTime("--since", text, NOW)).toBe(expected);
});

it.each([
  ["9:05:07", "2026-11-05T08:05:07.999999Z"],
  ["10:00", "2026-11-05T09:00:59.999999Z"],
  ["2026-10-25", "2026-10-25T22:59:59.999999Z"],
  ["90m", "2026-11-05T10:00:00.000Z"],
  ["2026-11-05T10:14:02Z", "2026-11-05T10:14:02Z"],
])("parses --until %s as the end time %s", (text, expected) => {
  expect(typedEndTime("--until", text, NOW)).toBe(expected);
});

it.each([
  ["10", "must be a time"],
  ["yesterday", "must be a time"],
  ["25:00", "does not exist"],
  ["2026-02-30", "does not exist"],
  ["2026-03-29 02:30", "does not exist"],
  ["2026-10-25 02:30", "occurs twice"],
  ["23:00", "in the future"],
])("rejects the time %s", (text, reason) => {
  expect(() => typedTime("--since", text, NOW)).toThrow(reason);
});

it.each(["2026-11-05T09:00:07.000Z", "2026-07-01T08:00:00.000Z"])(
  "prints %s in a format that can be parsed back",
  (iso) => {
    expect(typedTime("--at", shortTimeText(iso, NOW), NOW)).toBe(iso);
  },
);
