import type { Value } from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { encodeIndexed } from "./indexed-encoding.js";

/**
 * Encodes the parts of a composite key as one value for the unique index, in the order of `EntryAttribute.key`. Equal
 * numbers have the same encoding. So do strings that differ only in their Unicode normalization form.
 */
export const encodeKey = (parts: readonly (Value | undefined)[]): Uint8Array =>
  encodeValue(parts.map(normalized) as Value);

const normalized = (part: Value | undefined): Value | null => {
  if (typeof part === "string") return part.normalize("NFC");
  return typeof part === "number" ? readValue(encodeIndexed(part)) : (part ?? null);
};
