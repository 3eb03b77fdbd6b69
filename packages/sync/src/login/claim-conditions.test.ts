import { expect, test } from "vitest";
import { jwtRights } from "../index.js";
import { applyRules } from "./claim-rules.js";

const NURSE = { writes: ["north"], kinds: ["patient"] };
const NOW_MS = Date.UTC(2027, 0, 15, 8, 0, 30);

const conditionsFor = (patient: Record<string, unknown>, claims: Record<string, unknown> = {}) =>
  applyRules([{ ...NURSE, where: { patient } }], claims, "ann", NOW_MS)[0]?.where?.patient;

test("the placeholders stand for the user, a claim and a time", () => {
  const patient = {
    team: "{user}",
    or: [{ staff: "{claim:number}" }, { ward: "{claim:wards}" }, { ward: { in: ["all", "{claim:wards}"] } }],
    reassignedAt: { gte: "{now-3d}" },
  };
  expect(conditionsFor(patient, { number: 7, wards: ["a", "{user}"] })).toEqual({
    team: "ann",
    or: [{ staff: 7 }, { ward: { in: ["a", "{user}"] } }, { ward: { in: ["all", "a", "{user}"] } }],
    reassignedAt: { gte: new Date("2027-01-12T08:00:00Z") },
  });
});

test.for([{}, { ward: null }, { ward: "" }, { ward: { ne: "a" } }, { ward: ["a", {}] }, { ward: 2 ** 53 }])(
  "a rule that needs a ward refuses the claims %j",
  (claims) => expect(() => conditionsFor({ ward: "{claim:ward}" }, claims)).toThrow(/"ward" is missing/),
);

test("a claim with several values is refused as the operand of ne", () => {
  expect(() => conditionsFor({ ward: { ne: "{claim:ward}" } }, { ward: ["a"] })).toThrow(/several values/);
});

test("each match has its own conditions, and a read-only child is covered through its parent", () => {
  const where = { patient: { ward: "{match}" } };
  const rule = {
    claim: "groups",
    match: "ward_*",
    writes: ["w-{match}"],
    kinds: ["patient"],
    readOnlyKinds: ["plan"],
    where,
  };
  expect(applyRules([rule], { groups: ["ward_a", "ward_b"] }, "ann", NOW_MS)).toEqual(
    ["a", "b"].flatMap((ward) => [
      { reads: [`w-${ward}`], writes: [`w-${ward}`], kinds: ["patient"], where: { patient: { ward } } },
      { reads: [`w-${ward}`], writes: [], kinds: ["patient", "plan"], where: { patient: { ward } } },
    ]),
  );
});

test.for<[object, RegExp]>([
  [{ where: undefined }, /must have conditions/],
  [{ where: { patient: {} } }, /must have conditions/],
  [{ where: { patients: { team: "{user}" } } }, /does not grant/],
  [{ where: { patient: { team: "{usr}" } } }, /"{usr}"/],
  [{ where: { patient: { team: "user-{user}" } } }, /whole string/],
  [{ where: { patient: { team: "{match}" } } }, /needs a "\*"/],
  [{ where: { patient: { roles: { where: { "{user}": "nurse" } } } } }, /only a value/],
  [{ kinds: ["visit"], readOnlyKinds: ["patient"], where: { patient: { team: "{user}" } } }, /none of the writable/],
  [{ onDemand: true }, /needs conditions/],
])("the rule %j is rejected at the start", ([given, message]) => {
  const options = { issuer: "http://127.0.0.1", audience: "till", signal: AbortSignal.abort() };
  expect(() => jwtRights({ ...options, rights: { nurse: { ...NURSE, ...given } } })).toThrow(message);
});
