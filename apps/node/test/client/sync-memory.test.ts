import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";

const SCRIPT = fileURLToPath(new URL("heavy-user.mjs", import.meta.url));

/** The cache, one user's half of the memory for requests, and an allowance for the script and its compiled code. */
const MEBIBYTES_MAX = 32 + 32 + 16;

it("with a heap of 256 MB and a cache of 32 MiB, one user at every limit does not stop another", async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-sync-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const flags = ["--expose-gc", "--max-old-space-size=256"];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, SCRIPT, directory]);
  const results = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const expected = { isServed: true, addedMebibytes: expect.toSatisfy((added: number) => added <= MEBIBYTES_MAX) };
  expect(results).toMatchObject([expected, expected, expected]);
});
