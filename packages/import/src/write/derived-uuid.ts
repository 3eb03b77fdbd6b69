import { createHash, hash } from "node:crypto";
import { hashedUuid, type Uuid, uuidToBytes } from "@concordat/crdt";

/** The uuid (version 5, RFC 9562) that follows from another one and `key`, and is the same each time. */
export const derivedUuid = (from: Uuid, key: string): Uuid =>
  hashedUuid(createHash("sha1").update(uuidToBytes(from)).update(key).digest());

/** Version 8 (RFC 9562): a way of our own. */
export const uuidOfText = (text: string): Uuid => {
  const hex = hash("sha256", text);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}` as Uuid;
};
