import { expect, it } from "vitest";
import { formatBandwidth, parseBandwidth } from "./bandwidth.js";

it.each([
  ["10 Mbit/s", 1_250_000],
  ["512kbit/s", 64_000],
  ["1.5 Mbit/s", 187_500],
  ["1 Gbit/s", 125_000_000],
])("parses %s as %i bytes per second, and round-trips it through formatBandwidth", (text, bytesPerSecond) => {
  expect(parseBandwidth(text)).toEqual({ ok: true, bytesPerSecond });
  expect(parseBandwidth(formatBandwidth(bytesPerSecond))).toEqual({ ok: true, bytesPerSecond });
});

it.each(["10", "10 MB/s", "10 mbit/s", "-1 Mbit/s", "0 Mbit/s", "100 kbit/s", ""])(
  "rejects the invalid bandwidth %j",
  (text) => {
    expect(parseBandwidth(text)).toMatchObject({ ok: false });
  },
);
