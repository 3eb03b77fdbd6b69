import { memoryStorage, type Snapshot, type Storage } from "@concordat/storage";
import { SPACES } from "../database/key-space.js";

const reads = { entries: 0, others: 0 };

/** A storage whose snapshots count the rows that they read. `onScan` is called for each page. */
export const countingStorage = (onScan?: () => void): Storage => {
  const storage = memoryStorage();
  const count = (key: Uint8Array): number => (key[0] === SPACES.entry.byte ? reads.entries++ : reads.others++);
  const counting = (snapshot: Snapshot): Snapshot => ({
    getMany: (keys) => {
      keys.forEach(count);
      return snapshot.getMany(keys);
    },
    scan: async (range, limits) => {
      const page = await snapshot.scan(range, limits);
      for (const { key } of page.rows) count(key);
      onScan?.();
      return page;
    },
    close: () => snapshot.close(),
  });
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const snapshot = store.snapshot.bind(store);
    store.snapshot = async () => counting(await snapshot());
    return store;
  };
  return storage;
};

/**
 * Returns the number of entries, and the number of other rows, that `work` reads from any storage created by
 * `countingStorage`.
 */
export const readsOf = async (work: () => Promise<unknown>): Promise<typeof reads> => {
  Object.assign(reads, { entries: 0, others: 0 });
  await work();
  return { ...reads };
};
