import type { ConditionJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { findingOf, lastingConditions } from "./finding.js";

it.each([
  { severity: "degraded", degrades: true },
  { severity: "note", degrades: false },
])(
  "reports a condition of the severity $severity whose code only the running node's version has",
  ({ severity, degrades }) => {
    const known = { code: "fixed-areas-unsupported", about: "hub", message: "The hub ignores fixed areas." };
    const conditions = lastingConditions({ conditions: [{ ...known, severity } as ConditionJson] });
    expect(conditions.map((one) => findingOf(one, undefined))).toMatchObject([{ ...known, degrades }]);
  },
);
