import type { RevertOutcomeJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { revertLines } from "./revert-lines.js";

const UUID = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";

const skippedFor = (reason: RevertOutcomeJson["skippedEntries"][number]["reason"]): RevertOutcomeJson => ({
  transactions: [],
  returned: 0,
  changed: 0,
  deleted: 0,
  skipped: 1,
  entries: [],
  skippedEntries: [{ uuid: UUID, reason, attributes: [], message: "The reason." }],
});

it.each(["plan", "done"] as const)("gives a remedy only for earlier values that are rejected (%s)", (stage) => {
  expect(revertLines(skippedFor("rejected"), stage).join("\n")).toMatch(/remove the cause, and run the revert again/);
  expect(revertLines(skippedFor("changed-since"), stage).at(-1)).toBe(`    ${UUID}  The reason.`);
});
