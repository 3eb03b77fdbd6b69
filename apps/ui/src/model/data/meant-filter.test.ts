import type { SchemaJson } from "@concordat/http-api/json";
import { afterEach, expect, it, vi } from "vitest";
import { mistakeIn } from "./conditions.js";
import { declaredDisplay, meantFilter } from "./meant-filter.js";

const merge = "register";
const schema: SchemaJson = {
  attributes: {},
  kinds: {
    customer: { town: { merge, type: "string" }, name: { merge, type: "string" } },
    invoice: { number: { merge, type: "integer" } },
    order: {
      at: { merge, type: "date" },
      customer: { merge, reference: true, target: "customer" },
      invoice: { merge, reference: true, target: "invoice" },
    },
  },
};

afterEach(() => {
  vi.unstubAllEnvs();
});

// In Zurich, 29 March 2026 has 23 hours.
const [START, END] = ['"2026-03-28T23:00:00.000Z"', '"2026-03-29T22:00:00.000Z"'];

it.each([
  ['at eq "2026-03-29"', `at ge ${START} and at lt ${END}`],
  ['at ne "2026-03-29"', `not (at ge ${START} and at lt ${END})`],
  ['at le "2026-03-29" or at gt "2026-03-29"', `(at lt ${END} or at ge ${END})`],
  ['at ge "2026-03-29" and at lt "2026-03-29"', `at ge ${START} and at lt ${START}`],
  ['at gt "2026-03-29 09:15"', 'at ge "2026-03-29T07:16:00.000Z"'],
  ['@createdAt eq "2026-03-29"', `@createdAt ge ${START} and @createdAt lt ${END}`],
  ['@modifiedAt ne "2026-03-29"', `not (@modifiedAt ge ${START} and @modifiedAt lt ${END})`],
  ['@modifiedAt gt "2026-03-29 09:15"', '@modifiedAt ge "2026-03-29T07:16:00.000Z"'],
  ['customer[@createdAt le "2026-03-29"]', `customer[@createdAt lt ${END}]`],
  ['customer co "Ann"', 'customer[name co "Ann"]'],
  ['customer ne "Ann"', 'not (customer[name eq "Ann"])'],
  ['invoice co "7001"', "invoice[number eq 7001]"],
])("translates the filter %s", (typed, meant) => {
  vi.stubEnv("TZ", "Europe/Zurich");
  expect(meantFilter(typed, declaredDisplay(schema, "order"))).toBe(meant);
  expect(mistakeIn(meant)).toBeUndefined();
});

it.each([
  'at eq "2026-03-29T07:15:00.000Z"',
  'at eq "2026-02-30"',
  'note  EQ "2026-03-29"',
  'customer eq "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b" or customer eq null',
  'customer[town eq "Bern"] and @createdAt ge "2026-03-29T00:00:00Z"',
  '@uuid eq "2026-03-29"',
  'customer[at eq "2026-03-29"]',
  "at eq",
])("leaves the filter %s unchanged", (typed) => {
  expect(meantFilter(typed, declaredDisplay(schema, "order"))).toBe(typed);
});
