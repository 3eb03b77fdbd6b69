import type { KeyRange } from "./store.js";

/** Compares two keys as unsigned bytes. A prefix sorts before a longer key. */
export const compareKeys = (a: Uint8Array, b: Uint8Array): number => {
  const shared = Math.min(a.length, b.length);
  for (let at = 0; at < shared; at++) {
    const difference = (a[at] ?? 0) - (b[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
};

/** Returns the smallest key that sorts after `key`. Use it to start the next page of a scan. */
export const keySuccessor = (key: Uint8Array): Uint8Array => {
  const successor = new Uint8Array(key.length + 1);
  successor.set(key);
  return successor;
};

/** Returns the range of all keys that begin with `prefix`. The prefix is copied. */
export const prefixRange = (prefix: Uint8Array): KeyRange => {
  const from = new Uint8Array(prefix);
  let last = from.length - 1;
  while (from[last] === 0xff) last -= 1;
  if (last === -1) return { from };
  const to = from.slice(0, last + 1);
  to[last] = (to[last] ?? 0) + 1;
  return { from, to };
};
