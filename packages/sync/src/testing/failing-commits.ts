import type { Storage } from "@concordat/storage";

/** Changes a storage so that its commits fail while `errorOf` returns an error. */
export const withFailingCommits = (storage: Storage, errorOf: () => Error | undefined): Storage => {
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (...given) => {
    const store = await openStore(...given);
    const commit = store.commit.bind(store);
    store.commit = (...batch) => {
      const error = errorOf();
      return error ? Promise.reject(error) : commit(...batch);
    };
    return store;
  };
  return storage;
};
