// Mounts a small file system, fills it, and prints how the storage behaves on it.
// Usage: unshare --user --map-root-user --mount node small-disk.mjs DIRECTORY
import { execFileSync } from "node:child_process";
import { readdirSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lmdbStorage } from "@concordat/storage-lmdb";

const disk = process.argv[2];
execFileSync("mount", ["-t", "tmpfs", "-o", "size=4m", "tmpfs", disk]);
const [data, filler] = [join(disk, "data"), join(disk, "filler")];
const key = Uint8Array.of(1);
const codeOf = (attempt) =>
  attempt.then(
    () => "done",
    (error) => error.code,
  );

const fillDisk = (freeBytes = 0) => {
  try {
    writeFileSync(filler, Buffer.alloc(5 << 20));
  } catch {
    truncateSync(filler, statSync(filler).size - freeBytes);
  }
};

const storage = lmdbStorage(data);
await storage.open();
await (await storage.openStore("main")).commit({ operations: [{ key, value: key }] });
await storage.makeCurrent("main");
const files = readdirSync(data).join();

// Run out of disk space at each step of creating a database: in the lock file, right after it, and in the header.
const newDatabase = [];
for (const pages of [0, 1, 64, 65, 66, 67]) {
  fillDisk(pages * 4_096);
  newDatabase.push(await codeOf(storage.openStore("copy")));
}
const leavesFiles = readdirSync(data).join() !== files;
await storage.close();

// Earlier versions allocated only the lock file pages that they had actually used.
const lockFile = join(data, "main.mdb-lock");
truncateSync(lockFile, 4_096);
truncateSync(lockFile, 262_272);
fillDisk();
const newStorage = await codeOf(lmdbStorage(join(disk, "other")).open());
await storage.open();
const store = await storage.openStore("main");
const [value] = await store.getMany([key]);
await storage.close();

rmSync(filler);
await storage.open();
const afterFreeing = await codeOf(storage.openStore("copy"));
await storage.close();
process.stdout.write(JSON.stringify({ newDatabase, leavesFiles, newStorage, read: value[0], afterFreeing }));
