import type { Ruv } from "@concordat/crdt";

const plain = new WeakMap<Ruv, Ruv>();

/** Copying this many rows takes about a millisecond, and an application may ask for the vector after every write. */
const COPIED_ROWS_MAX = 2_000;

/**
 * Returns a version vector for use by applications. A small vector is copied into a plain `Map`, which is cached. A
 * large vector is returned as is, because it is immutable and implements `ReadonlyMap`.
 */
export const plainRuv = (ruv: Ruv): Ruv => {
  if (ruv.size > COPIED_ROWS_MAX) return ruv;
  const known = plain.get(ruv) ?? new Map(ruv);
  plain.set(ruv, known);
  return known;
};
