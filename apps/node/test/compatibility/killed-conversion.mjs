// Converts the current database of a directory, and kills itself before the given renaming or removal of a file.
// Usage: node killed-conversion.mjs DIRECTORY STEP
import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { lmdbStorage } from "@concordat/storage-lmdb";

const storage = lmdbStorage(process.argv[2]);
const store = await storage.openStore(await storage.open());
let stepsLeft = Number(process.argv[3]);
for (const name of ["rename", "rm"]) {
  const original = fs[name];
  fs[name] = (...parameters) => {
    stepsLeft -= 1;
    if (stepsLeft === 0) process.kill(process.pid, "SIGKILL");
    return original(...parameters);
  };
}
syncBuiltinESMExports();
await store.commit({ operations: [{ key: Buffer.from([0xff, 0xff, 0xff]), value: undefined }] });
process.exit();
