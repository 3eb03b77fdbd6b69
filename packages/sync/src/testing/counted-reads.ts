import type { Storage } from "@concordat/storage";

/** Changes a storage so that it reports the number of rows that each read from a snapshot returns. */
export const withCountedReads = (storage: Storage, onRows: (count: number) => void): Storage => {
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (...given) => {
    const store = await openStore(...given);
    const openSnapshot = store.snapshot.bind(store);
    store.snapshot = async () => {
      const snapshot = await openSnapshot();
      return {
        getMany: (keys) => snapshot.getMany(keys).finally(() => onRows(keys.length)),
        scan: async (range, limits) => {
          const page = await snapshot.scan(range, limits);
          onRows(page.rows.length);
          return page;
        },
        close: () => snapshot.close(),
      };
    };
    return store;
  };
  return storage;
};
