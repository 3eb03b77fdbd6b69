import { createHash } from "node:crypto";
import type { MemberKey } from "./member-key.js";
import type { Member } from "./members.js";
import { suppliersAfter } from "./pull-partners.js";

/**
 * Returns the full nodes that a site can follow, in the site's order of preference. The order is determined by
 * rendezvous hashing. Each full node is the first choice of an equal fraction of the sites. When a full node is lost,
 * only the sites that followed it move, and they spread evenly over the remaining full nodes.
 */
export const hubsOf = (members: readonly Member[], site: MemberKey): readonly Member[] =>
  suppliersAfter(members, site)
    .map((hub) => ({ hub, weight: createHash("sha256").update(`${site} ${hub.key}`).digest("hex") }))
    .sort((one, other) => (one.weight < other.weight ? -1 : 1))
    .map(({ hub }) => hub);
