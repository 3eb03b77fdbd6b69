import { createHash } from "node:crypto";
import { statementsForSite } from "../audience.js";
import { announcedIds } from "../exchange.js";
import type { MemberKey } from "../member-key.js";
import type { Membership } from "../membership.js";
import { memoized } from "../memoized.js";

const DIGEST_BYTES = 16;

/**
 * Returns the digest of all membership data that a site and its hub would exchange. If both compute the same digest,
 * they can skip the exchange.
 *
 * @param process The ID of the site's process, in hexadecimal. A full node uses the ID from its most recent exchange
 * with the site. A new exchange is therefore triggered when either node restarts, or when a clone of the site contacts
 * the full node.
 */
export const siteDigest = (membership: Membership, site: MemberKey, process = ""): Uint8Array => {
  const digests = digestsOf(membership);
  const known = digests.get(site);
  if (known?.process === process) return known.digest;
  const hash = createHash("sha256")
    .update(announcedIds(statementsForSite(membership, site)))
    .update(process, "hex");
  const digest = Uint8Array.from(hash.digest().subarray(0, DIGEST_BYTES));
  digests.set(site, { process, digest });
  return digest;
};

const digestsOf = memoized(
  (_: Membership) => new Map<MemberKey, { readonly process: string; readonly digest: Uint8Array }>(),
);
