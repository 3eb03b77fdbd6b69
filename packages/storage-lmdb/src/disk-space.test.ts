import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hasDiskSpace } from "./disk-space.js";

it("detects free disk space, removes its probe file, and returns true if the probe cannot run", async () => {
  const directory = await mkdtemp(join(tmpdir(), "storage-lmdb-room-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "main.mdb");
  await writeFile(file, "something");
  expect(await hasDiskSpace(file, 3 << 20)).toBe(true);
  expect(await readdir(directory)).toEqual(["main.mdb"]);
  // A failed probe must not replace the original error.
  expect(await hasDiskSpace(join(directory, "missing", "main.mdb"), 1)).toBe(true);
});
