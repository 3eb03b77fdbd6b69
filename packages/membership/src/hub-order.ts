import { createHash } from "node:crypto";
import type { MemberKey } from "./member-key.js";
import type { Member } from "./members.js";
import { suppliersAfter } from "./pull-partners.js";

/**
 * Returns the full nodes that a site can use as its hub, in the site's order of preference. The order is determined by
 * rendezvous hashing, so each full node is the first choice for an equal share of the sites. When a full node fails,
 * only its own sites switch hubs, and they are distributed evenly across the remaining full nodes.
 */
export const hubsOf = (members: readonly Member[], site: MemberKey): readonly Member[] =>
  suppliersAfter(members, site)
    .map((hub) => ({ hub, weight: createHash("sha256").update(`${site} ${hub.key}`).digest("hex") }))
    .sort((one, other) => (one.weight < other.weight ? -1 : 1))
    .map(({ hub }) => hub);
