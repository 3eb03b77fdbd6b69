// Makes random commits of all sizes under changing snapshots, and prints a line after each commit.
// Usage: node random-writer.mjs DIRECTORY SEED SESSIONS
import { lmdbStorage } from "@concordat/storage-lmdb";

const [directory, seed, sessions] = process.argv.slice(2);
let state = Number(seed);
const below = (bound) => {
  state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
  return Math.floor((state / 2 ** 32) * bound);
};
const pick = (...choices) => choices[below(choices.length)];

for (let session = 0; session < Number(sessions); session += 1) {
  const storage = lmdbStorage(directory);
  await storage.open();
  const store = await storage.openStore("main");
  const snapshots = [];
  for (let commits = pick(1, 1, 3, 12); commits > 0; commits -= 1) {
    const valueBytes = pick(undefined, 0, 100, 900, 900, 5_000, 40_000);
    const value = valueBytes === undefined ? undefined : Buffer.alloc(valueBytes);
    const [first, step] = [below(4_000), pick(1, 19)];
    const operations = Array.from({ length: 1 + below(pick(5, 250, valueBytes > 900 ? 130 : 3_000)) }, (_, at) => ({
      key: Buffer.from(`order ${String((first + at * step) % 4_000).padStart(5, "0")}`),
      value,
    }));
    if (below(4) === 0) snapshots.push(await store.snapshot());
    if (below(4) === 0) await snapshots.shift()?.close();
    await store.commit({ operations });
    process.stdout.write("committed\n");
  }
  await storage.close();
}
