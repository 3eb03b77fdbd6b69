import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { columnCondition } from "./column-filter.js";
import { findTimeProblem } from "./meant-filter.js";
import { formatInputTime, parseTime } from "./time-text.js";

beforeAll(() => void vi.stubEnv("TZ", "Europe/Berlin"));
afterAll(() => void vi.unstubAllEnvs());

it.each([
  "03.04.2026",
  "04/03/2026 12:00",
  "12",
  "2026-02-30",
  "2026-02-30T10:00Z",
  "2026-03-29 02:30",
  "2026-10-25 02:30",
])("rejects %s with an example, in fields and in filters", (text) => {
  const problem = expect.stringMatching(/Enter .*\d{4}-/);
  expect(parseTime(text)).toEqual({ problem });
  expect(columnCondition({ name: "due", type: "time", text }, "ge")).toEqual({ problem });
  expect(findTimeProblem(`a pr or not (due ge "${text}")`, () => ({ as: "time" }))).toEqual(problem);
});

it.each(["2026-10-25T00:30:00.000Z", "2026-10-25T01:30:00.000Z", "2026-04-03T10:00:00.000Z"])(
  "reads the displayed form of %s back",
  (value) => {
    expect(parseTime(formatInputTime(value))).toEqual({ value });
  },
);
