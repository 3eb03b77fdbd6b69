import { sha1 } from "@noble/hashes/legacy.js";
import type { ChangeId } from "./change-id.js";
import { hashedUuid, UUID_BYTES, type Uuid, writeUuid } from "./uuid.js";

/**
 * Returns the UUID assigned to an entry when an earlier entry already uses `uuid`. The result is a version 5 UUID (RFC
 * 9562) in the namespace `uuid`. Every node derives the same UUID, so the assignment does not have to be replicated.
 *
 * @internal
 */
export const conflictUuid = (uuid: Uuid, createdAt: ChangeId): Uuid => {
  const name = new Uint8Array(UUID_BYTES + 8 + UUID_BYTES);
  writeUuid(uuid, name);
  new DataView(name.buffer).setBigUint64(UUID_BYTES, BigInt(createdAt.ts));
  writeUuid(createdAt.server, name, UUID_BYTES + 8);
  return hashedUuid(sha1(name));
};
