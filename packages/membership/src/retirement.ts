import type { Areas, AskedAreas } from "./areas.js";
import { withoutHandover } from "./sites.js";

/**
 * The only area that a retiring site reads. No entry belongs there, so the site's next copy is empty. Retirement is
 * expressed as ordinary rights so that nodes running version 0.4 can understand it.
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
  // A full node running version 0.4 does not hide the handover area from its sites.
  reads[0] === EMPTY_AREA && withoutHandover(reads).length === 1;
