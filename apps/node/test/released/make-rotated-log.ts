import { closeSync, existsSync, openSync, readSync, writeSync } from "node:fs";
import { join } from "node:path";
import { lmdbStorage } from "@concordat/storage-lmdb";

/**
 * Writes rows until the write-ahead log rotates, and kills this process before the full log file is checkpointed. The
 * last commits are then only in the two log files. Prints the number of acknowledged commits.
 */
const directory = String(process.argv[2]);

/** Returns the first bytes of a file, or zeros if the file does not exist. */
const startOf = (name: string, bytes: number): Buffer => {
  const start = Buffer.alloc(bytes);
  const file = join(directory, name);
  if (!existsSync(file)) return start;
  const descriptor = openSync(file, "r");
  readSync(descriptor, start, 0, bytes, 0);
  closeSync(descriptor);
  return start;
};

/** Returns whether the log is ahead of LMDB's last transaction, whose ID is in the two 4 KiB meta pages. */
const isRotated = (): boolean => {
  const follows = ["main.journal", "main.2.journal"].map((name) => startOf(name, 16).readDoubleLE(8));
  const meta = startOf("main.mdb", 2 * 4_096);
  const ended = [152, 4_096 + 152].map((at) => Number(meta.readBigUInt64LE(at)));
  return Math.max(...follows) === Math.max(...ended) + 1;
};

const storage = lmdbStorage(directory);
await storage.open();
const store = await storage.openStore("main");
await storage.makeCurrent("main");

let acknowledged = 0;
while (acknowledged === 0 || !isRotated()) {
  // Large values of one repeated byte rotate the log quickly and compress well.
  const value = Buffer.alloc(60_000, acknowledged);
  await store.commit({ operations: [{ key: Buffer.from(`row ${acknowledged}`), value }] });
  acknowledged += 1;
}
writeSync(1, String(acknowledged));
process.kill(process.pid, "SIGKILL");
