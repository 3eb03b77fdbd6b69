import { spawnSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

const OWN_MOUNTS = ["--user", "--map-root-user", "--mount"];
const canMount = spawnSync("unshare", [...OWN_MOUNTS, "mount", "-t", "tmpfs", "tmpfs", tmpdir()]).status === 0;

it.runIf(canMount)(
  "on a full disk, creating a database fails without a crash, and an existing database stays readable",
  async () => {
    const directory = await mkdtemp(join(tmpdir(), "storage-lmdb-small-"));
    onTestFinished(() => rm(directory, { recursive: true }));
    const command = [...OWN_MOUNTS, process.execPath, "test/small-disk.mjs", directory];
    const { signal, stderr, stdout } = spawnSync("unshare", command, { cwd: new URL("..", import.meta.url) });
    expect({ signal, stderr: String(stderr) }).toEqual({ signal: null, stderr: "" });
    expect(JSON.parse(String(stdout))).toEqual({
      newDatabase: Array.from({ length: 6 }, () => "store_full"),
      leavesFiles: false,
      newStorage: "store_full",
      read: 1,
      afterFreeing: "done",
    });
  },
);
