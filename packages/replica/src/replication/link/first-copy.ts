import type { PartnerOptions } from "../../api/partner.js";
import type { Database } from "../../database/database.js";

/** A node announces this feature in its `Hello` to the partner from which it is about to make its first copy. */
export const JOINING_FEATURE = "joining";

/**
 * Returns whether a new node will adopt a partner's domain without an operator. Every new database has its own domain
 * until its first copy, so neither node has to warn about the mismatch.
 */
export const isAboutToCopy = (database: Database, { automaticRefresh, site }: PartnerOptions): boolean =>
  automaticRefresh && site === undefined && !database.hasReplicated && database.state.totals.liveEntries === 0;
