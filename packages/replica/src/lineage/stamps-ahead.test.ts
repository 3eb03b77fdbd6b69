import { expect, test } from "vitest";
import { type StampsView, stampsAhead } from "./stamps-ahead.js";

const NOW = 1_700_000_000_000_000;
const MINUTE = 60_000_000;
const YEAR = 365 * 24 * 60 * MINUTE;

const view = (change: Partial<StampsView>): StampsView => ({
  nowMicros: NOW,
  skewMicros: 5 * MINUTE,
  ownMicros: NOW + YEAR,
  sharedMicros: NOW - MINUTE,
  othersMicros: NOW - MINUTE,
  partnerClocksMicros: [NOW + MINUTE],
  hasWriters: true,
  ...change,
});

test.each<[string, Partial<StampsView>, string]>([
  ["only this node has them, and its clock is confirmed", {}, "restampable"],
  ["another partner's clock battery is dead", { partnerClocksMicros: [NOW - 3 * YEAR, NOW] }, "restampable"],
  ["they are within the allowed skew", { ownMicros: NOW + 5 * MINUTE }, "none"],
  ["no partner has sent its clock", { partnerClocksMicros: [] }, "unconfirmed"],
  ["there is no partner to ask", { partnerClocksMicros: [], hasWriters: false }, "restampable"],
  ["the only partner's clock is behind", { partnerClocksMicros: [NOW - 6 * MINUTE] }, "unconfirmed"],
  ["a partner's clock agrees with the changes", { partnerClocksMicros: [NOW, NOW + YEAR] }, "clock-behind"],
  ["a partner may have one of them", { sharedMicros: NOW + YEAR - 1 }, "shared"],
  ["this node also has such changes from others", { othersMicros: NOW + YEAR }, "shared"],
  ["all such changes are from other nodes", { ownMicros: NOW, othersMicros: NOW + YEAR }, "shared"],
])("classifies future timestamps when %s", (_, change, kind) => {
  expect(stampsAhead(view(change))).toMatchObject({ kind });
});
