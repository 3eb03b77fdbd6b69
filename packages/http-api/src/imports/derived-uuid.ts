import { createHash } from "node:crypto";
import { hashedUuid, type Uuid, uuidToBytes } from "@concordat/crdt";

/** The uuid (version 5, RFC 9562) that follows from another one and `key`, and is the same each time. */
export const derivedUuid = (from: Uuid, key: string): Uuid =>
  hashedUuid(createHash("sha1").update(uuidToBytes(from)).update(key).digest());
