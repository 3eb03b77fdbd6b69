// Mounts a btrfs image, fills it, and prints what the storage reads before and after a restart.
// Usage, as root: unshare --mount node full-btrfs.mjs IMAGE DIRECTORY
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lmdbStorage } from "@concordat/storage-lmdb";

const [image, disk] = process.argv.slice(2);
execFileSync("mount", ["-o", "loop", image, disk]);
const key = Uint8Array.of(1);

/** A sync releases the space that btrfs has reserved, so filling the disk takes several rounds. */
const fillDisk = () => {
  for (const bytes of [1 << 20, 4_096, 4_096, 4_096]) {
    try {
      for (;;) appendFileSync(join(disk, "filler"), Buffer.alloc(bytes, 1));
    } catch (error) {
      if (error.code !== "ENOSPC") throw error;
    }
    execFileSync("sync", ["-f", disk]);
  }
};

// Earlier versions created an ordinary lock file.
mkdirSync(join(disk, "data"));
writeFileSync(join(disk, "data", "LOCK-lock"), Buffer.alloc(4_096));

const storage = lmdbStorage(join(disk, "data"));
for (const isFirst of [true, false]) {
  await storage.open();
  const store = await storage.openStore("main");
  if (isFirst) await store.commit({ operations: [{ key, value: key }] });
  fillDisk();
  const snapshot = await store.snapshot();
  process.stdout.write(`${await snapshot.getMany([key])}\n`);
  await storage.close();
  fillDisk();
}
