import { createHash, hash } from "node:crypto";
import { hashedUuid, type Uuid, uuidToBytes } from "@concordat/crdt";

/** Derives a deterministic version 5 UUID (RFC 9562) from another UUID and `key`. */
export const derivedUuid = (from: Uuid, key: string): Uuid =>
  hashedUuid(createHash("sha1").update(uuidToBytes(from)).update(key).digest());

/** Derives a deterministic version 8 (application-defined) UUID from a string. */
export const uuidOfText = (text: string): Uuid => {
  const hex = hash("sha256", text);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}` as Uuid;
};
