import { setImmediate } from "node:timers/promises";
import type { Storage } from "@concordat/storage";

/** Changes a storage so that its snapshots yield to the event loop before each read, while `isPausing` returns true. */
export const withPausedReads = (storage: Storage, isPausing: () => boolean): Storage => {
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (...given) => {
    const store = await openStore(...given);
    const openSnapshot = store.snapshot.bind(store);
    store.snapshot = async () => {
      const snapshot = await openSnapshot();
      const getMany = snapshot.getMany.bind(snapshot);
      if (isPausing()) snapshot.getMany = (keys) => setImmediate().then(() => getMany(keys));
      return snapshot;
    };
    return store;
  };
  return storage;
};
