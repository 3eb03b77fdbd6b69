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

/** Returns a view of a store in which every read waits for `released`. */
export const heldStore = (released: Promise<void>, current: () => ReadableStore): ReadableStore => ({
  getMany: (keys) => released.then(() => current().getMany(keys)),
  snapshot: (options) => released.then(() => current().snapshot(options)),
});
