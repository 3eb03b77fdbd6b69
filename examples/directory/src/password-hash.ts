import { randomBytes, scrypt, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";

const deriveKey = promisify<string, Buffer, number, Buffer>(scrypt);
const SALT_BYTES = 16;
const KEY_BYTES = 32;

/** Hashes a password with scrypt and a random salt. */
export const hashPassword = async (password: string): Promise<string> => {
  const salt = randomBytes(SALT_BYTES);
  return Buffer.concat([salt, await deriveKey(password, salt, KEY_BYTES)]).toString("base64");
};

/** Returns whether `hash` is the hash of `password`. */
export const matchesPassword = async (password: string, hash: string): Promise<boolean> => {
  const bytes = Buffer.from(hash, "base64");
  const key = await deriveKey(password, bytes.subarray(0, SALT_BYTES), KEY_BYTES);
  return timingSafeEqual(key, bytes.subarray(SALT_BYTES));
};
