import type { Storage, Store } from "@concordat/storage";
import type { Gate } from "./gate.js";

/**
 * A storage that can block its next read at a gate. The read fetches its value immediately, but returns it only when
 * the gate opens.
 */
export interface GatedReads extends Storage {
  holdNextRead(gate: Gate): void;
}

export const gatedReads = (inner: Storage): GatedReads => {
  let next: Gate | undefined;
  const held =
    (source: Pick<Store, "getMany">): Store["getMany"] =>
    async (keys) => {
      const gate = next;
      next = undefined;
      const values = await source.getMany(keys);
      await gate?.pass();
      return values;
    };
  const gated = (store: Store): Store => ({
    supports: store.supports,
    snapshot: async () => {
      const snapshot = await store.snapshot();
      return {
        getMany: held(snapshot),
        scan: (range, limits) => snapshot.scan(range, limits),
        close: () => snapshot.close(),
      };
    },
    commit: (batch) => store.commit(batch),
    close: () => store.close(),
    getMany: held(store),
  });
  return {
    open: () => inner.open(),
    names: () => inner.names(),
    openStore: async (name) => gated(await inner.openStore(name)),
    makeCurrent: (name) => inner.makeCurrent(name),
    drop: (name) => inner.drop(name),
    close: () => inner.close(),
    holdNextRead: (gate) => {
      next = gate;
    },
  };
};
