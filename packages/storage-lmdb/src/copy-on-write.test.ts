import { spawnSync } from "node:child_process";
import { mkdtemp, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

it.runIf(process.getuid?.() === 0)(
  "reads, closes and reopens on a full btrfs disk",
  { timeout: 120_000 },
  async ({ skip }) => {
    const directory = await mkdtemp(join(tmpdir(), "storage-lmdb-btrfs-"));
    onTestFinished(() => rm(directory, { recursive: true }));
    const image = join(directory, "image");
    await writeFile(image, "");
    await truncate(image, 120 << 20);
    spawnSync("mkfs.btrfs", ["-q", image]);
    // Each mount ends with its namespace.
    if (spawnSync("unshare", ["--mount", "mount", "-o", "loop", image, directory]).status !== 0)
      skip("This test needs btrfs-progs and a loop device.");
    const command = ["--mount", process.execPath, "test/full-btrfs.mjs", image, directory];
    const outcome = spawnSync("unshare", command, { cwd: new URL("..", import.meta.url), encoding: "utf8" });
    expect(outcome).toMatchObject({ signal: null, stderr: "", stdout: "1\n1\n" });
  },
);
