import { decodeText } from "./utf8.js";

/** The cache size must be a power of two, because a bit mask selects the slot. */
const SLOTS = 1024;
const CACHED_BYTES_MAX = 32;

/**
 * Caches up to 1,024 recently decoded short names. Entries tend to use the same few names, and reusing one string per
 * name avoids recomputing the string's hash. Without this cache, a pull takes 10% longer.
 */
const names: string[] = new Array<string>(SLOTS).fill("");

/** Decodes UTF-8 like `decodeText`, with a cache for strings that occur often. */
export const decodeName = (bytes: Uint8Array, start: number, end: number): string => {
  if (end - start > CACHED_BYTES_MAX) return decodeText(bytes, start, end);
  const slot = slotOf(bytes, start, end);
  const cached = names[slot] as string;
  if (isAscii(cached, bytes, start, end)) return cached;
  const name = decodeText(bytes, start, end);
  names[slot] = name;
  return name;
};

const slotOf = (bytes: Uint8Array, start: number, end: number): number => {
  let hash = 0x811c9dc5;
  for (let at = start; at < end; at += 1) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  return (hash ^ (hash >>> 16)) & (SLOTS - 1);
};

/** Returns whether `text` is ASCII and equals the given bytes. */
const isAscii = (text: string, bytes: Uint8Array, start: number, end: number): boolean => {
  if (text.length !== end - start) return false;
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index);
    if (unit !== bytes[start + index] || unit >= 0x80) return false;
  }
  return true;
};
