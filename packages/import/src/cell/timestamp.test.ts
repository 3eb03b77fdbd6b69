import { expect, test } from "vitest";
import { parseTimestamp } from "./timestamp.js";

test("the end of the year 9999 stays within that year in every time zone", () => {
  const zones = [...Array(27).keys()].map((index) => `Etc/GMT${index < 14 ? "" : "+"}${index - 14}`);
  for (const zone of [...zones, "America/New_York", "America/St_Johns", "Pacific/Chatham"])
    expect(parseTimestamp("9999-12-31 23:59:59.9999999", zone), zone).toMatchObject({
      stored: expect.stringMatching(/^9999-12-31T/),
    });
});

test.for([
  ["9999-12-31 23:59:59-05", "9999-12-31T23:59:59.999Z", true],
  ["9999-12-31 18:59:59-05", "9999-12-31T23:59:59.000Z", false],
  ["10000-01-01 00:59:59+01", "9999-12-31T23:59:59.000Z", false],
] as const)("%s is stored as %s", ([text, stored, isClamped]) => {
  expect(parseTimestamp(text, undefined)).toMatchObject({ stored, isClamped });
});
