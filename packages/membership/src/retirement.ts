import type { Areas, AskedAreas } from "./areas.js";

/**
 * The only area that a retiring site reads. No entry belongs to this area, so the site is empty after its next full
 * copy of the data.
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
export const isRetiring = ({ reads }: Pick<Areas, "reads">): boolean => reads.length === 1 && reads[0] === EMPTY_AREA;
