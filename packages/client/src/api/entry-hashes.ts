import { type Attributes, base64Of, encodeValue, KIND, type Uuid, type Value } from "@concordat/replica/portable";
import { sha256 } from "./sha256.js";

export const ENTRY_HASH_LENGTH = 8;

/**
 * Returns the short hashes with which a deletion states what its user has seen of an entry. Unlike a version, they can
 * be predicted for unsent writes, and they stay the same if another node applies those writes. Each file has its own
 * hash, because its upload may be under way.
 *
 * @param attributes the stored values as a client holds them, by stored name.
 */
export const entryHashesOf = (uuid: Uuid, attributes: Attributes): string[] => {
  const values = Object.entries(attributes).filter(([name]) => name !== KIND);
  const isFile = ([, value]: [string, Value]): boolean => typeof Object(value).sha256 === "string";
  return [values.filter((one) => !isFile(one)), ...values.filter(isFile).map((file) => [file])].map((some) =>
    base64Of(sha256(encodeValue([uuid, Object.fromEntries(some)])), "base64url").slice(0, ENTRY_HASH_LENGTH),
  );
};
