import type { Areas, AskedAreas } from "./areas.js";
import { withoutHandover } from "./sites.js";

/**
 * The only area that a retiring site reads. No entry is in this area, so the site is empty after it next copies its
 * data. Retirement is expressed as ordinary rights so that nodes running version 0.4 can understand it.
 */
const EMPTY_AREA = "x.concordat/retired";

/**
 * The rights of a site that has been told to retire: it writes nothing and receives nothing.
 *
 * @internal
 */
export const RETIRED_RIGHTS: AskedAreas = { reads: [EMPTY_AREA], writes: [] };

/**
 * Returns whether a site with these rights has been told to retire.
 *
 * @internal
 */
export const isRetiring = ({ reads }: Pick<Areas, "reads">): boolean =>
  // Ignore the internal handover area, which a full node running version 0.4 includes in the rights that it sends to a
  // site.
  reads[0] === EMPTY_AREA && withoutHandover(reads).length === 1;
