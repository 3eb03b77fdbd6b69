import type { Value } from "@concordat/crdt";
import type { Attributes, Entry } from "../api/entry.js";

/**
 * Receives each entry that matches a query exactly once, in no particular order. A sink must not read from the store.
 */
export interface MatchSink {
  /**
   * @param attributes has at least the requested attributes. A date is either a `Date` or its stored string.
   * @param key ends with the UUID of the entry. It is valid only during the call.
   * @param entry the whole entry. A scan of storage passes it if the query `needsEntries`.
   */
  add(attributes: Attributes, key: Uint8Array, entry?: Entry): void;

  /**
   * Returns a faster replacement for `add`, for entries that are read from an index. The replacement receives a list of
   * values in the order of `names`, and must not retain that list. None of the values is an array.
   */
  valuesAdder?(names: readonly string[]): (values: readonly (Value | undefined)[]) => void;
}
