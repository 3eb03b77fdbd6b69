// An operator uses every web UI control that writes data. Each time, a second client changes the same data after the
// web UI has displayed it and before the operator confirms. After each step, the second client's changes must be
// intact, and the operator's action must have been applied only where it is still valid.
import { readdirSync, readFileSync } from "node:fs";
import { join, parse } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { hasChromium } from "../testing/chromium.js";
import { CLUSTER_STEPS } from "./concurrent-cluster-steps.js";
import { DATA_STEPS } from "./concurrent-data-steps.js";
import { openScene } from "./concurrent-scene.js";

const STEPS = [...DATA_STEPS, ...CLUSTER_STEPS];

it.runIf(hasChromium)("no web UI control overwrites a second client's concurrent changes", async () => {
  const scene = await openScene();
  for (const { title, run } of STEPS) {
    await run(scene).catch((cause: unknown) => {
      // Test reports omit the cause of an error.
      throw new Error(`This step failed: ${title}\n${cause}`, { cause });
    });
    await scene.page.unrouteAll({ behavior: "ignoreErrors" });
  }
});

const SOURCE = fileURLToPath(new URL("../../../ui/src", import.meta.url));

/** The files that define the requests. All other files reach the node through these files. */
const CLIENTS = ["daemon", "data-api", "import-api", "request"];

const CALL = /\b(?:acts\s*\.(?:perform|undo)|(?:api|daemon)\s*\.\w+|[a-z]+Import|post)(?=\()/g;

/** The read-only calls. Any other call is treated as a write, so that a new request is not overlooked. */
const READS = [
  ...["areas", "overview", "tokens"].map((name) => `daemon.${name}`),
  ...["conflicts", "conflictsNamed", "conflictsOf", "deleted", "entries", "entry"].map((name) => `api.${name}`),
  ...["findCommit", "history", "kinds", "list", "schema", "transaction"].map((name) => `api.${name}`),
  "planImport",
];

it("the scenario has a step for every write call in the web UI", () => {
  const files = readdirSync(SOURCE, { recursive: true, encoding: "utf8" }).filter(
    (file) => /(?<!\.test)\.tsx?$/.test(file) && !CLIENTS.includes(parse(file).name),
  );
  const writes = files.flatMap((file) =>
    (readFileSync(join(SOURCE, file), "utf8").match(CALL) ?? [])
      .map((call) => call.replace(/\s/g, ""))
      .filter((call) => !READS.includes(call))
      .map((call) => `${parse(file).name} ${call}`),
  );
  expect(new Set(STEPS.flatMap(({ calls }) => calls))).toEqual(new Set(writes));
});
