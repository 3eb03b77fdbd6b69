import type { Hello } from "@concordat/protocol";
import { jsonRow } from "./meta.js";

/*
 * A full node checks the origin that a site claims for an entry, but a read-only node or another implementation
 * may store and forward any claim.
 * Each full node therefore knows a time up to which its own database may contain unchecked claims, and announces that
 * time to its partners.
 */

/**
 * The time up to which origins may be unchecked, in microseconds.
 */
export const UNCHECKED_ORIGINS = jsonRow<number>("unchecked-origins");

const FEATURE = "origins-after=";

/** Returns the `Hello` feature which announces that all origins after `micros` have been checked. */
export const checkedOriginsFeature = (micros: number): string => `${FEATURE}${micros}`;

/** Returns the time up to which a full node may send unchecked origins. It is infinite if the node checks none. */
export const uncheckedOriginsOf = ({ features }: Pick<Hello, "features">): number => {
  const micros = Number(features.find((feature) => feature.startsWith(FEATURE))?.slice(FEATURE.length));
  return Number.isSafeInteger(micros) ? micros : Number.POSITIVE_INFINITY;
};
