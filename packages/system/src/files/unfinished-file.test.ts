import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, readdir, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { beginUnfinished, endUnfinished, leftoversIn, removeLeftoversOf } from "./unfinished-file.js";

const emptyDirectory = async (): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat's unfinished "));
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
};

/** Returns the temporary file name that a process with this PID would use. */
const nameOf = (directory: string, pid: number, target = "night.backup"): string => {
  const own = beginUnfinished(join(directory, target));
  endUnfinished(own);
  return `${own.slice(0, -8)}${pid.toString(16).padStart(6, "0")}00`;
};

test("finds temporary files left by dead processes, but not files that are being written", async () => {
  const directory = await emptyDirectory();
  const { pid: gone } = spawnSync(process.execPath, ["--version"]);
  const [dead, alive] = [nameOf(directory, gone), nameOf(directory, process.ppid)];
  const own = beginUnfinished(join(directory, "night.backup"));
  for (const path of [dead, alive, own, join(directory, "night.backup"), join(directory, ".hidden")])
    await writeFile(path, "");
  expect(await leftoversIn(directory)).toEqual([dead]);
  expect(await leftoversIn(directory, "another")).toEqual([]);
  // This simulates a restarted container that has the same PID.
  endUnfinished(own);
  expect((await leftoversIn(directory)).sort()).toEqual([dead, own].sort());
  await removeLeftoversOf(join(directory, "night.backup"));
  expect((await readdir(directory)).sort()).toEqual([".hidden", alive.slice(directory.length + 1), "night.backup"]);
});

test("treats temporary files from another machine or the first release as abandoned after an hour without changes", async () => {
  const directory = await emptyDirectory();
  const [idle, fresh] = [".a.backup.0123456789ab", ".b.backup.0123456789ab"].map((name) => join(directory, name));
  await writeFile(idle as string, "");
  await mkdir(fresh as string);
  const before = new Date(Date.now() - 3_700_000);
  await utimes(idle as string, before, before);
  expect(await leftoversIn(directory)).toEqual([idle]);
  expect(await readdir(directory)).toHaveLength(2);
});
