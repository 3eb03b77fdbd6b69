import { hash } from "node:crypto";
import { uuidOfDigest } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";

/** Derives a UUID from a list of values. The first value names the purpose, so that no two purposes share a UUID. */
export const hashedUuid = (...values: readonly (string | number)[]): Uuid =>
  // A string is cheaper than the digest as a buffer, which would be allocated outside the heap.
  uuidOfDigest(Buffer.from(hash("sha256", JSON.stringify(values), "hex"), "hex"));

/**
 * Returns the UUID that a client derives for a new entry. This is a synchronous equivalent of the function that the
 * client uses.
 */
export const entryUuidOf = (user: string, salt: string): Uuid => hashedUuid("entry", user, salt);
