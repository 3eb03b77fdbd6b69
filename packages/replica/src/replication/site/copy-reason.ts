import type { Hello } from "@concordat/protocol";
import type { PullOutcome } from "../../api/pull-outcome.js";
import type { Database } from "../../database/database.js";
import { isSameRights } from "../../database/site-state.js";

/**
 * Returns why a site needs a new copy from the full node at `origin`, as a clause for the log. Returns `undefined` if
 * this node is not a site, or if the pull that ended with `outcome` does not require a copy.
 */
export const copyReason = (
  { site }: Database,
  hello: Hello,
  origin: string,
  outcome: PullOutcome,
): string | undefined => {
  if (hello.site === undefined) return undefined;
  if (outcome.kind === "domain-mismatch") return "this site has no data from that cluster yet";
  if (outcome.kind !== "refresh-required") return undefined;
  if (site === undefined) return "this node has become a site";
  if (site.follows !== origin) return `this site is switching over from ${site.follows}`;
  if (!isSameRights(site.rights, hello.site)) return "the areas of this site have changed";
  if (outcome.lags.length > 0)
    return `${origin} has purged deletions that this site has missed, or has withdrawn changes after a rollback`;
  return `${origin} no longer has this site's position in its change feed, as happens after an outage longer than changelog_max_age, or after a database was replaced`;
};
