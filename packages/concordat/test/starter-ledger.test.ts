// Runs a few seeds of the starter's ledger test, which scripts/testing/starter-ledger/run-seed.mjs describes.
// `npm run campaign starter` runs more.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const SCRIPT = fileURLToPath(new URL("../../../scripts/campaigns/starter-ledger.mjs", import.meta.url));

const SITUATIONS = [
  "a late customer",
  "a sale that needs the rolled-back release",
  "a cleared tablet",
  "a sale with a wrong clock",
  "the deletion of a closed shop",
  "a restore of headquarters",
  "a correction",
  "the same count on two tills",
  "a count that arrives while the dialog is open",
  "a recorded sale of a cancelled order",
  "a payment that is handed back",
  "a lost request",
  "a lost response",
  "a retry of a rejection in doubt",
];

it("each complete day equals the ledger and its CSV file, and the remedies complete every day", () => {
  const { stdout, stderr } = spawnSync(process.execPath, [SCRIPT, "--first", "13", "--seeds", "12"], {
    encoding: "utf8",
  });
  expect(stdout + stderr).toContain("12 of 12 seeds pass");
  for (const situation of SITUATIONS) expect(stdout).toContain(`seeds had ${situation}\n`);
});
