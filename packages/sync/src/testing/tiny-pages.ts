import { type ClientStorage, type ClientStore, memoryClientStorage } from "@concordat/client";

/** With these limits, a dozen entries have deep trees and stored indexes, and a tab keeps hardly any page in memory. */
const TINY_LIMITS: NonNullable<ClientStore["cacheLimits"]> = {
  pageLength: 300,
  keptLengthMax: 1_000,
  indexedCountMin: 3,
  loadedCountMax: 6,
  batchCount: 2,
  runCount: 3,
  listedCountMax: 4,
};

/**
 * Gives a client storage tiny pages, so that every read of an entry can miss.
 *
 * @param beforePageRead delays each read of pages, or makes it fail. By default, reads take turns of different lengths,
 * so that they overtake each other.
 */
export const withTinyPages = (
  storage = memoryClientStorage(),
  beforePageRead: (keys: readonly string[]) => Promise<void> = unevenDelays(),
): ClientStorage => ({
  ...storage,
  open: async (name) => {
    const store = await storage.open(name);
    const read: ClientStore["read"] = async (keys, except) => {
      if (keys?.[0]?.startsWith("~")) await beforePageRead(keys);
      return store.read(keys, except);
    };
    return { ...store, read, cacheLimits: TINY_LIMITS };
  },
});

const unevenDelays = (): (() => Promise<void>) => {
  let reads = 0;
  return async () => {
    reads += 1;
    for (let microtasks = (reads * 37) % 61; microtasks > 0; microtasks -= 1) await undefined;
  };
};
