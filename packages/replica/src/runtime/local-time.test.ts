import { afterEach, expect, test, vi } from "vitest";
import { localTimeText } from "./local-time.js";

afterEach(() => vi.unstubAllEnvs());

test.each([
  ["UTC", "2023-11-14 22:13:20 UTC"],
  ["Europe/Berlin", "2023-11-14 23:13:20 UTC+01:00"],
  ["America/St_Johns", "2023-11-14 18:43:20 UTC-03:30"],
])("formats a time in the time zone %s", (zone, text) => {
  vi.stubEnv("TZ", zone);
  expect(localTimeText(1_700_000_000_999_999)).toBe(text);
});
