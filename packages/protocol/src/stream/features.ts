import { FOLLOW_FEATURE, VECTOR_PARTS_FEATURE } from "../limits.js";
import type { Hello } from "../messages/message.js";

/** What this version announces in `Hello`. Protocol, 13. */
export const FEATURES = [
  /** Answers `Digest`. */
  "digest",
  /** Digests what a purge would leave, if the other node does so, too. */
  "lasting-digest",
  /** Needs no notification of changes that it has supplied itself. */
  "shown",
  /** Accepts streams with a CRC-32 instead of SHA-256. */
  "crc32",
  /** Joins entries in parts, also in a refresh. */
  "parts",
  /** Reads the rules of the domain in `Changed`. */
  "rules",
  /** Can be a site: it goes by the rights in the hello of a whole node. */
  "site",
  /** Knows writer UUIDs, and sends its version vector if it differs for any writer of the consumer. */
  "writers",
  VECTOR_PARTS_FEATURE,
  FOLLOW_FEATURE,
] as const;

export const hasFeature = ({ features }: Pick<Hello, "features">, feature: (typeof FEATURES)[number]): boolean =>
  features.includes(feature);
