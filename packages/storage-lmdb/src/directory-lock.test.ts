import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "storage-lmdb-lock-"));
});

afterEach(() => rm(directory, { recursive: true }));

const holder = async (): Promise<{ readonly child: ChildProcess; readonly said: string }> => {
  const child = spawn(process.execPath, ["--expose-gc", "test/lock-holder.mjs", directory], {
    cwd: new URL("..", import.meta.url),
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [said] = (await Promise.race([once(child.stdout, "data"), once(child.stdout, "end")])) as [Buffer?];
  return { child, said: said?.toString().trim() ?? "" };
};

const kill = async ({ child }: { readonly child: ChildProcess }): Promise<void> => {
  const exited = once(child, "exit");
  child.kill("SIGKILL");
  await exited;
};

it("refuses to open a directory that another process has open, and reports the directory and the process", async () => {
  const other = await holder();
  expect(other.said).toBe("open");
  const refusal = lmdbStorage(directory).open();
  await expect(refusal).rejects.toMatchObject({ code: "storage_locked" });
  await expect(refusal).rejects.toThrow(directory);
  await expect(refusal).rejects.toThrow(`process ${other.child.pid}`);
  await kill(other);
});

it("allows the directory to be opened as soon as the lock holder is killed", async () => {
  for (let round = 0; round < 3; round++) await kill(await holder());
  const storage = lmdbStorage(directory);
  await storage.open();
  await storage.close();
});

it("keeps the directory locked after failed attempts to open it from this and other processes", async () => {
  const storage = lmdbStorage(directory);
  await storage.open();
  for (let round = 0; round < 3; round++)
    await expect(lmdbStorage(directory).open()).rejects.toMatchObject({ code: "storage_locked" });
  const refused = await holder();
  expect(refused.said).toMatch(`storage_locked ${directory} is already open in process ${process.pid}`);
  const again = await holder();
  expect(again.said).toMatch("storage_locked");
  await storage.close();
  const admitted = await holder();
  expect(admitted.said).toBe("open");
  await kill(admitted);
});

it("lets exactly one of several simultaneous processes open the directory", async () => {
  const openers = await Promise.all(Array.from({ length: 4 }, holder));
  expect(openers.filter(({ said }) => said === "open")).toHaveLength(1);
  await Promise.all(openers.filter(({ said }) => said === "open").map(kill));
  const storage = lmdbStorage(directory);
  await storage.open();
  await storage.close();
});

it("locks a directory whose LOCK file is corrupt", async () => {
  for (const content of ["", "\0".repeat(200_000), "not a lock"]) {
    await writeFile(join(directory, "LOCK"), content);
    const storage = lmdbStorage(directory);
    await storage.open();
    await expect(lmdbStorage(directory).open()).rejects.toThrow("already open in this process");
    await storage.close();
  }
});
