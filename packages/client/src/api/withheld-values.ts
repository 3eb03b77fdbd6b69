import { base64Of, type EntryAttribute } from "@concordat/replica/portable";
import type { EntryRow } from "./messages.js";
import { sha256 } from "./sha256.js";

type Rules = Pick<EntryAttribute["rules"], "merge" | "type">;

const KEY_LENGTH = 8;

/** Entries of an open kind can have any names, so the cache of keys is limited. */
const KEYS_MAX = 10_000;

const keysByName = new Map<string, string>();

/** Returns an attribute's key in `EntryRow.withheld`. It is a hash, so that a device learns no name from it. */
export const withheldKeyOf = (stored: string): string => {
  const key = keysByName.get(stored) ?? base64Of(sha256(new TextEncoder().encode(stored))).slice(0, KEY_LENGTH);
  if (keysByName.size < KEYS_MAX) keysByName.set(stored, key);
  return key;
};

/** Describes the values that a declaration can read. Reads run no validators, so a validator counts as `json`. */
export const describeReadable = ({ merge = "register", type }: Rules): string =>
  `${merge} ${typeof type === "string" ? type : "json"}`;

/**
 * Returns whether the server has withheld a value that the page's declaration may be able to read. A page that has the
 * server's declaration could not read the value either.
 */
export const isWithheldFrom = ({ withheld }: EntryRow, stored: string, rules: Rules): boolean => {
  const onServer = withheld?.[withheldKeyOf(stored)];
  return onServer !== undefined && typeof rules.merge !== "object" && onServer !== describeReadable(rules);
};
