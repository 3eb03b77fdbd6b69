import type { Snapshot, Storage, Store } from "@concordat/storage";

/** Wraps `storage`, and reports the number of rows that each read and each commit touches. */
export const countedStorage = (
  storage: Storage,
  onRead: (rows: number) => void,
  onCommit?: (rows: number) => void,
): Storage => {
  const countedGets =
    (source: Pick<Snapshot, "getMany">): Snapshot["getMany"] =>
    (keys) => {
      onRead(keys.length);
      return source.getMany(keys);
    };
  const countedSnapshot = (snapshot: Snapshot): Snapshot => {
    const visit = snapshot.visit?.bind(snapshot);
    return overriding(snapshot, {
      getMany: countedGets(snapshot),
      scan: async (range, limits) => {
        const page = await snapshot.scan(range, limits);
        onRead(page.rows.length);
        return page;
      },
      ...(visit && {
        visit: (range, options, use) =>
          visit(range, options, (key, value) => {
            onRead(1);
            return use(key, value);
          }),
      }),
    });
  };
  const countedStore = (store: Store): Store => {
    const readNow = store.readNow?.bind(store);
    return overriding(store, {
      getMany: countedGets(store),
      commit: (batch) => {
        onCommit?.(batch.operations.length);
        return store.commit(batch);
      },
      snapshot: async (options) => countedSnapshot(await store.snapshot(options)),
      ...(readNow && {
        readNow: (key, use) => {
          onRead(1);
          return readNow(key, use);
        },
      }),
    });
  };
  return overriding(storage, { openStore: async (name) => countedStore(await storage.openStore(name)) });
};

const overriding = <T extends object>(target: T, changes: Partial<NoInfer<T>>): T =>
  new Proxy(target, {
    get: (_, name) => {
      const value: unknown = Reflect.get(name in changes ? changes : target, name);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
