import { memoryStorage, type Storage } from "@concordat/storage";

/** Returns an in-memory storage that calls `observe` with the result of each snapshot lookup. */
export const observedStorage = (observe: (rows: readonly (Uint8Array | undefined)[]) => void): Storage => {
  const storage = memoryStorage();
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const snapshotOf = store.snapshot.bind(store);
    store.snapshot = async () => {
      const snapshot = await snapshotOf();
      const getMany = snapshot.getMany.bind(snapshot);
      snapshot.getMany = async (keys) => {
        const rows = await getMany(keys);
        observe(rows);
        return rows;
      };
      return snapshot;
    };
    return store;
  };
  return storage;
};
