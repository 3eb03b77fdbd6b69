import { expect, it } from "vitest";
import { type RestoredNode, restoreSteps } from "./restore-steps.js";

const ALONE: RestoredNode = {
  needsBridgeTakeover: false,
  hasPartners: false,
  servesDevices: "no",
  isRollback: false,
  importArguments: undefined,
};
const IMPORT = ["import", "discarded.ndjson"];
const EVERYTHING = {
  needsBridgeTakeover: true,
  hasPartners: true,
  servesDevices: "yes",
  importArguments: IMPORT,
} as const;

it.for<[string, Partial<RestoredNode>, string[]]>([
  ["a node without partners and devices", {}, []],
  ["a node with discarded changes", { importArguments: IMPORT }, ["import"]],
  ["a node with partners", { hasPartners: true }, ["status", "waiting", "stock", "doctor"]],
  ["an application", { servesDevices: "unknown" }, ["device", "retry", "conflict", "stock", "doctor"]],
  [
    "a node with everything",
    EVERYTHING,
    ["bridge", "status", "waiting", "device", "import", "retry", "conflict", "stock", "doctor"],
  ],
  ["a rollback", { ...EVERYTHING, isRollback: true }, ["bridge"]],
])("lists only the steps that apply to %s, in the checklist's order", ([, facts, subjects]) => {
  const [, ...steps] = restoreSteps({ ...ALONE, ...facts });
  expect(
    steps.map((step) => /waiting|retry|conflict|bridge|status|device|import|stock|doctor/.exec(step)?.[0]),
  ).toEqual(subjects);
});

it("tells the users to keep their rejected items only if a partner can return the missing data", () => {
  const advisesKeeping = (facts: Partial<RestoredNode>): boolean =>
    restoreSteps({ ...ALONE, servesDevices: "yes", ...facts }).some((step) => step.includes("keep their rejected"));
  expect([advisesKeeping({ hasPartners: true }), advisesKeeping({})]).toEqual([true, false]);
});
