import { type Uuid, uuidFromBytes } from "@concordat/replica/portable";

/** Makes a UUID of version 8 from the first bytes of a hash. */
export const uuidOfDigest = (digest: Uint8Array): Uuid => {
  const bytes = Uint8Array.from(digest);
  bytes[6] = 0x80 | ((bytes[6] as number) & 0x0f);
  bytes[8] = 0x80 | ((bytes[8] as number) & 0x3f);
  return uuidFromBytes<Uuid>(bytes);
};

/** Returns the UUID of a new entry. A user who could choose it freely could probe for the entries of others. */
export const deriveEntryUuid = async (user: string, salt: string): Promise<Uuid> => {
  const text = new TextEncoder().encode(JSON.stringify(["entry", user, salt]));
  return uuidOfDigest(new Uint8Array(await crypto.subtle.digest("SHA-256", text)));
};
