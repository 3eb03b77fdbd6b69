import type { Areas, AskedAreas } from "./areas.js";
import { withoutHandover } from "./sites.js";

/**
 * The only area that a retiring site reads. No entry belongs to this area, so the site is empty after its next full
 * copy of the data. Retirement is expressed as ordinary rights for compatibility with nodes running version 0.4.
 */
const EMPTY_AREA = "x.concordat/retired";

/**
 * The rights of a site that is being retired. Such a site can neither write nor receive any entries.
 *
 * @internal
 */
export const RETIRED_RIGHTS: AskedAreas = { reads: [EMPTY_AREA], writes: [] };

/**
 * Returns whether a site with these rights is being retired.
 *
 * @internal
 */
export const isRetiring = ({ reads }: Pick<Areas, "reads">): boolean =>
  // Ignore the internal handover area, which a full node running version 0.4 includes in the rights that it sends to a
  // site.
  reads[0] === EMPTY_AREA && withoutHandover(reads).length === 1;
