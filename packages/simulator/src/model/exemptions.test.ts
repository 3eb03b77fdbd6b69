import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { EXEMPTIONS, Exemptions } from "./exemptions.js";

test("the testing page lists every exemption with its scope and its reason", () => {
  const page = readFileSync(new URL("../../../../docs/internals/testing.md", import.meta.url), "utf8");
  const rows = page
    .split(/\r?\n/)
    .filter((line) => /\| (\[Limitation|Undecidable)/.test(line))
    .map((line) => line.replace(/\[Limitation\]\(.*?\)/, "Limitation"));
  const expected = Object.entries(EXEMPTIONS).map(([name, one]) => {
    const reason = "limitation" in one ? `Limitation: ${one.limitation}` : `Undecidable: ${one.undecidable}`;
    return `| \`${name}\` | ${one.covers} | ${reason} |`;
  });
  expect(rows).toEqual(expected);
});

test("counts each subject once, and ignores the checks of corrupted values", () => {
  const exemptions = new Exemptions();
  for (const uuid of ["a", "b", "a"]) exemptions.grant("removal-left", uuid);
  exemptions.uncounted(() => exemptions.grant("removal-left", "c"));
  expect(exemptions.counts).toEqual({ "removal-left": 2 });
});
