import { expect, test } from "vitest";
import { Exemptions } from "./exemptions.js";

test("counts each subject once, and ignores the checks of corrupted values", () => {
  const exemptions = new Exemptions();
  for (const uuid of ["a", "b", "a"]) exemptions.grant("removal-left", uuid);
  exemptions.uncounted(() => exemptions.grant("removal-left", "c"));
  expect(exemptions.counts).toEqual({ "removal-left": 2 });
});
