// Opens, closes or copies a directory. Reads one command per line, and prints one result per line.
// Usage: node lock-actor.mjs DIRECTORY
import { cpSync, rmSync } from "node:fs";
import { createInterface } from "node:readline";
import { lmdbStorage } from "@concordat/storage-lmdb";

const [directory] = process.argv.slice(2);
const storage = lmdbStorage(directory);
const actions = {
  open: () => storage.open(),
  close: () => storage.close(),
  copy: () => {
    const copy = `${directory}-copy-${process.hrtime.bigint()}`;
    cpSync(directory, copy, { recursive: true });
    rmSync(copy, { recursive: true });
  },
};

for await (const word of createInterface(process.stdin)) {
  const answer = await Promise.resolve()
    .then(actions[word])
    .then(
      () => "done",
      (error) => error.code ?? String(error),
    );
  process.stdout.write(`${answer}\n`);
}
