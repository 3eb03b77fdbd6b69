import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const DEMO = fileURLToPath(new URL("../dist/demo.js", import.meta.url));

test("the demo shows two revocations during a partition", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [DEMO]);
  expect(stdout.match(/(?<=^ {2}).*/gm)).toEqual([
    "A: Ann is in admins, engineers, staff. Bob's session has ended.",
    "C: Ann is in engineers, staff. Bob's session is valid.",
    "C: This node is stale, and gives no answer.",
    ...["A", "B", "C"].map((node) => `${node}: Ann is in engineers, staff. Bob's session has ended.`),
  ]);
});
