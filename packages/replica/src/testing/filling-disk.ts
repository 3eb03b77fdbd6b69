import { memoryStorage, type Storage, StorageError } from "@concordat/storage";

/** Returns an in-memory storage whose disk is full once it has accepted `commitsLeft` further commits. */
export const fillingDisk = (): Storage & { commitsLeft: number } => {
  const disk = Object.assign(memoryStorage(), { commitsLeft: Number.POSITIVE_INFINITY });
  const openStore = disk.openStore.bind(disk);
  disk.openStore = async (name) => {
    const store = await openStore(name);
    const commit = store.commit.bind(store);
    store.commit = (batch) =>
      disk.commitsLeft-- > 0 ? commit(batch) : Promise.reject(new StorageError("store_full", "The disk is full."));
    return store;
  };
  return disk;
};
