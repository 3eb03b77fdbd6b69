import { createHash } from "node:crypto";
import { statementsForSite } from "../audience.js";
import { announcedIds } from "../exchange.js";
import type { MemberKey } from "../member-key.js";
import type { Membership } from "../membership.js";
import { memoized } from "../memoized.js";

const DIGEST_BYTES = 16;

/**
 * Returns the digest of everything that a meeting between a site and its full node would exchange. If both compute the
 * same digest, they need no meeting.
 *
 * @param process The ID of the site's process, in hexadecimal. A full node uses the one that it has met last. A site
 * therefore meets it again after either has restarted, and after a copy of the site's disk has met it.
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
