import { sha1 } from "@noble/hashes/legacy.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { type ChangeText, serverOf, timeOf } from "./described-record.js";

/** Returns the UUID assigned to an entry when an earlier entry already uses `uuid` (protocol section 9). */
export const derivedUuid = (uuid: string, created: ChangeText): string => {
  const hash = sha1(hexToBytes(uuid + timeOf(created).toString(16).padStart(16, "0") + serverOf(created)));
  hash[6] = ((hash[6] as number) & 0x0f) | 0x50;
  hash[8] = ((hash[8] as number) & 0x3f) | 0x80;
  return bytesToHex(hash.subarray(0, 16));
};
