import type { Uuid } from "@concordat/crdt";
import type { Store } from "@concordat/storage";
import { jsonRow } from "./meta.js";

/** The entries that have yet to follow a committed write to the entry that they refer to. Parents come first. */
export interface Followers {
  /** The children of deleted entries. */
  readonly deletions: readonly Uuid[];
  /** The entries that may have to move to their parent's area. */
  readonly moves: readonly Uuid[];
  /** The entries that must move to the end of the feed, because one of their references became hidden or visible. */
  readonly republications: readonly Uuid[];
}

/** The row exists only between the commits of a write with large followers, or after an interruption of that write. */
export const FOLLOWERS = jsonRow<Followers>("followers");

export type ReadableStore = Pick<Store, "getMany" | "readNow" | "snapshot">;

interface HoldingDatabase {
  readonly holdCount: number;
  readonly readable: ReadableStore;
  readonly store: Store;
}

/** Returns a view of a store in which every read waits for `released`. */
export const heldStore = (released: Promise<void>, current: () => ReadableStore): ReadableStore => ({
  getMany: (keys) => released.then(() => current().getMany(keys)),
  snapshot: (options) => released.then(() => current().snapshot(options)),
});

/** Returns a store in which every read rejects with `error`. */
export const failingStore = (error: Error): ReadableStore => ({
  getMany: () => Promise.reject(error),
  snapshot: () => Promise.reject(error),
});

/**
 * Returns a view of the database's store that repeats a read if `holdReads` was called while the read was under way.
 * Such a read may have seen a part of a change, and a partner would never ask for the rest.
 */
export const recheckedStore = (database: HoldingDatabase): ReadableStore => ({
  ...(database.store.readNow && { readNow: (key, use) => (database.store as Required<Store>).readNow(key, use) }),
  getMany: async (keys) => {
    const { holdCount, store } = database;
    const values = await store.getMany(keys);
    return holdCount === database.holdCount ? values : database.readable.getMany(keys);
  },
  snapshot: async (options) => {
    const { holdCount, store } = database;
    const snapshot = await store.snapshot(options);
    if (holdCount === database.holdCount) return snapshot;
    await snapshot.close();
    return database.readable.snapshot({ ...options, turn: undefined });
  },
});
