import type { ValueBytes } from "@concordat/crdt";
import { bufferOf } from "../runtime/hexadecimal.js";

/** Values below this size are cheaper to decode than to look up. */
const CACHED_BYTES_MIN = 1_024;
const CACHED_BYTES_MAX = 4 * 1024 * 1024;
const CACHED_COUNT_MAX = 64;

/**
 * Memoizes a pure function of encoded values. Only the latest results for large values are cached.
 *
 * A counter stores one row for each increment that was reverted. Those rows rarely change, but every read and write of
 * the counter needs their sum. The values are compared by content, because each read of an entry has its own copy.
 */
export const rememberedByContent = <T>(compute: (values: readonly ValueBytes[]) => T): typeof compute => {
  const results: { readonly values: readonly Uint8Array[]; readonly bytes: number; readonly result: T }[] = [];
  return (values) => {
    const bytes = values.reduce((sum, { length }) => sum + length, 0);
    if (bytes < CACHED_BYTES_MIN) return compute(values);
    const index = results.findIndex((one) => one.bytes === bytes && areEqual(one.values, values));
    const [known] = index < 0 ? [] : results.splice(index, 1);
    // The values may point into the store's own buffers, so copy them.
    const latest = known ?? { values: values.map((value) => new Uint8Array(value)), bytes, result: compute(values) };
    results.unshift(latest);
    let keptBytes = results.reduce((sum, one) => sum + one.bytes, 0);
    while (results.length > CACHED_COUNT_MAX || (results.length > 1 && keptBytes > CACHED_BYTES_MAX))
      keptBytes -= results.pop()?.bytes ?? 0;
    return latest.result;
  };
};

const areEqual = (left: readonly Uint8Array[], right: readonly Uint8Array[]): boolean =>
  left.length === right.length && left.every((value, at) => bufferOf(value).equals(right[at] as Uint8Array));
