import type { Value } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { isDecodable, orderedValue } from "./ordered-value.js";

/**
 * The rows of a compound index are keys that consist of the ordered encodings of an entry's values, followed by its
 * UUID. The values can be decoded again, so a query that needs no other attribute does not have to read the entry.
 */

/** Represents an attribute without a value. It sorts before every value. */
const NO_VALUE: Uint8Array = Uint8Array.of(0x00);

/**
 * A marker that is stored instead of an entry's values if the index cannot represent them exactly, for example because
 * one is an array or a very long string. It sorts after every other row, and queries read these entries in full.
 */
export const IRREGULAR: Uint8Array = Uint8Array.of(0xff);

/** Encodes an entry's values for the attributes of a compound index. */
export const encodeCompound = (values: readonly (Value | undefined)[]): Uint8Array => {
  if (!values.every((value) => value === undefined || isDecodable(value))) return IRREGULAR;
  const encoded = joinedBytes(values.map((value) => (value === undefined ? NO_VALUE : orderedValue(value))));
  return encoded.length > ENCODED_BYTES_MAX ? IRREGULAR : encoded;
};

/**
 * This limit leaves enough space for the index name within the maximum key length that all storage adapters support.
 */
const ENCODED_BYTES_MAX = 1_024;
