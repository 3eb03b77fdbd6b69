import { bech32 } from "@scure/base";
import { hasPrivateKey } from "./private-keys.js";

export const RECIPIENTS_MAX = 16;

/** A classic key is X25519, and a post-quantum key combines ML-KEM-768 with X25519. */
const KEY_TYPES = [
  { name: "classic", pattern: /^age1[^1]{58}$/, command: "age-keygen -pq=false" },
  { name: "post-quantum", pattern: /^age1pq1[^1]{1952}$/, command: "age-keygen -pq" },
] as const;

type KeyType = (typeof KEY_TYPES)[number];

/** Explains why a value cannot be a recipient, and what to use instead. It never contains the value. */
interface InvalidRecipient {
  readonly index: number;
  readonly problem: string;
  readonly instead: string;
}

/**
 * Returns the first value that is not an age public key with a valid checksum, or whose type differs from the first
 * key's. One classic key would expose the whole file to a quantum computer, so age rejects a mixture.
 */
export const findInvalidRecipient = (values: readonly unknown[]): InvalidRecipient | undefined => {
  let expected: KeyType | undefined;
  for (const [index, value] of values.entries()) {
    const text = typeof value === "string" ? value : "";
    const type = keyTypeOf(text);
    if (type === undefined)
      return {
        index,
        problem: hasPrivateKey(text) ? "a private key, not an age public key" : "not a valid age public key",
        instead: "the output of `age-keygen -y KEY-FILE`, which starts with age1",
      };
    expected ??= type;
    if (type !== expected)
      return {
        index,
        problem: `a ${type.name} key, which cannot be combined with a ${expected.name} key`,
        instead: `a ${expected.name} key from \`${expected.command}\``,
      };
  }
  return undefined;
};

/** Shortens a post-quantum key of 1,959 characters to its start and its checksum. A classic key is unchanged. */
export const abbreviateRecipient = (key: string): string => key.replace(/^(age1pq1.{16}).+(.{6})$/, "$1...$2");

const keyTypeOf = (text: string): KeyType | undefined => {
  const type = KEY_TYPES.find(({ pattern }) => pattern.test(text));
  const decoded = type && bech32.decodeUnsafe(text, false);
  return decoded && bech32.fromWordsUnsafe(decoded.words) ? type : undefined;
};
