// Commits numbered batches until it is killed, and prints each number once the commit is acknowledged.
// Usage: node crash-writer.mjs DIRECTORY FIRST filled|current
import { writeSync } from "node:fs";
import { lmdbStorage } from "@concordat/storage-lmdb";

const [directory, first, use] = process.argv.slice(2);
const ROWS = 8;
const IN_FLIGHT = 4;

const storage = lmdbStorage(directory);
await storage.open();
const store = await storage.openStore("main");
if (use === "current") await storage.makeCurrent("main");
let next = Number(first);

const commitForEver = async () => {
  for (;;) {
    const number = next++;
    const name = String(number).padStart(8, "0");
    const operations = Array.from({ length: ROWS }, (_, row) => ({
      key: Buffer.from(`${name}/${row}`),
      // Most values are small and go to the log. The large ones bypass the log while the database is being filled.
      value: Buffer.alloc(number % 10 === 0 ? 200 + 3_000 * row : 20 + 90 * row, number & 0xff),
    }));
    await store.commit({ operations });
    writeSync(1, `${number}\n`);
  }
};

await Promise.all(Array.from({ length: IN_FLIGHT }, commitForEver));
