import type { Ruv } from "@concordat/crdt";

const plain = new WeakMap<Ruv, Ruv>();

/** Converts a version vector to a plain `Map` for applications. The result is cached. */
export const plainRuv = (ruv: Ruv): Ruv => {
  const known = plain.get(ruv) ?? new Map(ruv);
  plain.set(ruv, known);
  return known;
};
