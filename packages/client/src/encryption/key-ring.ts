import { parseRow } from "../local/row-texts.js";
import type { RowCodec } from "./row-codec.js";

/** The readable row that names the keys of a client's two stores. */
export interface KeyRing {
  /** The fingerprint of the present key. During a conversion, those of the former keys follow. */
  readonly fingerprints: readonly string[];
  /** Whether a conversion has yet to encrypt some rows. */
  readonly hasPlainRows?: boolean | undefined;
}

/** Returns the text of the ring of a store whose rows all have one key. */
export const ringTextOf = ({ fingerprint }: RowCodec): string => JSON.stringify({ fingerprints: [fingerprint] });

/** Returns `undefined` for a ring that is missing or lost. */
export const parseRing = (text: string | undefined): KeyRing | undefined => {
  const ring = parseRow(text) as KeyRing | undefined;
  return Array.isArray(ring?.fingerprints) ? ring : undefined;
};
