import { expect, it } from "vitest";
import { toneOfExpiry } from "./tone.js";

const DAY_MS = 86_400_000;

it.each([
  ["is valid for another year", "well", 365 * DAY_MS],
  ["is valid for exactly 30 more days", "well", 30 * DAY_MS],
  ["expires in just under 30 days", "warning", 30 * DAY_MS - 1],
  ["is about to expire", "warning", 1],
  ["expires now", "trouble", 0],
  ["expired yesterday", "trouble", -DAY_MS],
])("a certificate that %s is displayed with the tone %s", (_, tone, leftMs) => {
  expect(toneOfExpiry(leftMs)).toBe(tone);
});
