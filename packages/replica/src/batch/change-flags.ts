import type { Uuid } from "@concordat/crdt";

/** A union of the flags in `CHANGED`. */
export type ChangeFlags = number;

/**
 * What a write has changed in an entry. A flag may be set although nothing of its sort has changed, but must never be
 * missing. `transaction/write-changes.ts` sets the flags, and each commit step names those that concern it.
 */
export const CHANGED = {
  /** The entry is new, and its UUID had no state before. */
  creation: 1 << 0,
  /**
   * The entry was deleted, restored, created again or given another kind, or its UUID has several creations. Such a
   * write has all other flags too.
   */
  identity: 1 << 1,
  /** The area of an existing entry was written. */
  area: 1 << 2,
  /** The entry got a parent, and is not known to have followed that parent into its area. */
  parent: 1 << 3,
  /** Any attribute of an existing entry with a parent was written. */
  child: 1 << 4,
  /** The entry is new, and stored entries already refer to it. Only the batch can tell. */
  awaited: 1 << 5,
  /** An attribute on which an index row depends. */
  indexed: 1 << 6,
  /** An attribute that is, or is part of, a unique value. */
  unique: 1 << 7,
  reference: 1 << 8,
  /** An existing entry lost a value whose validity does not follow from its type, as with a validator. */
  oldValue: 1 << 9,
  /** An existing entry got such a value. */
  newValue: 1 << 10,
  counter: 1 << 11,
  /** A set or a map, or anything else that can hold removals for the purge. */
  parts: 1 << 12,
  /** An attribute that had or has concurrent values, several merge types or anything else that can be a conflict. */
  disputed: 1 << 13,
} as const;

/** The flags of a write about which nothing is known, such as a merge. */
export const ANY_CHANGE: ChangeFlags = -1;

/** What the writes of one transaction have changed. */
export interface RecordedChanges {
  readonly byEntry: ReadonlyMap<Uuid, ChangeFlags>;
  /** The flags of all entries together. */
  readonly all: ChangeFlags;
  /** The number of writes so far. */
  readonly count: number;
}
