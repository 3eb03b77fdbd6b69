import { formatCount } from "./quantity.js";

/** The most names that a list prints in full. A longer list prints fewer names, so that its remainder is never tiny. */
const LISTED_MAX = 5;
const EXAMPLES = 3;

/** Joins names with commas. A long list becomes a few names and a count, such as `a, b, c and 997 more`. */
export const formatNames = (names: readonly string[]): string =>
  names.length <= LISTED_MAX
    ? names.join(", ")
    : `${names.slice(0, EXAMPLES).join(", ")} and ${formatCount(names.length - EXAMPLES)} more`;
