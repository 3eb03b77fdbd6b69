import type { Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";

/**
 * Encodes a value for an index. Equal numbers get the same encoding, even if one is a number and the other a bigint.
 */
export const encodeIndexed = (value: Value): Uint8Array =>
  encodeValue(typeof value === "number" && isWide(value) ? BigInt(value) : value);

/** Returns whether `value` is an integer outside the safe range that could be equal to a 64-bit bigint. */
const isWide = (value: number): boolean =>
  Number.isInteger(value) && !Number.isSafeInteger(value) && value >= INT64_MIN && value < UINT64_END;

const INT64_MIN = -(2 ** 63);
const UINT64_END = 2 ** 64;
