import type { CreateHash } from "../api/ports.js";
import { hexadecimalBytes } from "./hexadecimal.js";

/**
 * Returns the SHA-256 of `bytes`. It prefers the one-shot function, because creating an incremental hash dominates the
 * cost for short inputs.
 */
export const sha256Of = (createHash: CreateHash, bytes: Uint8Array): Uint8Array => {
  if (createHash.hexadecimalOf) return hexadecimalBytes(createHash.hexadecimalOf(bytes));
  const hash = createHash();
  hash.update(bytes);
  return hash.digest();
};
