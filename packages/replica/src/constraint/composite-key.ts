import type { Value } from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { encodeIndexed } from "./indexed-encoding.js";

/**
 * Encodes the values of a composite key, in the order of `EntryAttribute.key`, as the value that its unique row claims.
 * Equal numbers and strings that differ only in their Unicode form have the same encoding.
 */
export const encodeKey = (parts: readonly (Value | undefined)[]): Uint8Array =>
  encodeValue(parts.map(normalized) as Value);

const normalized = (part: Value | undefined): Value | null => {
  if (typeof part === "string") return part.normalize("NFC");
  return typeof part === "number" ? readValue(encodeIndexed(part)) : (part ?? null);
};
