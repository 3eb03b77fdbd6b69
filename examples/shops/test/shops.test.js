import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";

test("each shop holds only its own data, takes orders offline, and can transfer an order", async () => {
  const cwd = await mkdtemp(join(tmpdir(), "concordat-shops-"));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  server.close();
  const program = fileURLToPath(new URL("../shops.mjs", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program, `${port}`], { cwd, timeout: 200_000 });
  expect(stdout.trimEnd().split("\n")).toEqual([
    "North has 1 product and 0 salaries.",
    "North takes an order while offline, in the area north.",
    "North is back online. Headquarters has 1 order, and south has 0.",
    "North cannot change prices: area_not_writable",
    "Headquarters changes the price, and tea now costs 520 in the shops.",
    "North transfers the order. North now has 0 orders, and south has 1.",
  ]);
});
