// Opens a storage, prints a line, and keeps it open until killed. Usage: node lock-holder.mjs DIRECTORY
import { setImmediate } from "node:timers/promises";
import { lmdbStorage } from "@concordat/storage-lmdb";

try {
  await lmdbStorage(process.argv[2]).open();
  // Nothing here refers to the storage. With --expose-gc, the storage must survive a garbage collection.
  await setImmediate();
  globalThis.gc?.();
  await setImmediate();
  process.stdout.write("open\n");
  setInterval(() => undefined, 1000);
} catch (error) {
  process.stdout.write(`${error.code} ${error.message}\n`);
}
