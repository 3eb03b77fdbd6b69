import { expect, test } from "vitest";
import { durationText } from "./duration-text.js";

test.each([
  [0, "0 seconds"],
  [1, "1 second"],
  [119, "119 seconds"],
  [3_600, "60 minutes"],
  [7_200, "2 hours"],
  [30 * 86_400, "30 days"],
])("formats %d seconds as %s, whether positive or negative", (seconds, text) => {
  expect(durationText(seconds * 1_000_000)).toBe(text);
  expect(durationText(-seconds * 1_000_000)).toBe(text);
});
