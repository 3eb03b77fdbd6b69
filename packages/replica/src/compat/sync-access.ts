import type { Replica } from "../api/replica.js";
import { siteAreasOf } from "../internals/area-access.js";
import { cacheSourceOf } from "../internals/entry-scans.js";
import { internalsOf } from "../internals/internals-of.js";
import { FeedCursor } from "../read/feed-cursor.js";

/** @deprecated Use `siteAreasOf`. */
export const isSite = (replica: Replica): boolean => siteAreasOf(replica) !== undefined;

/** @deprecated Use `cacheSourceOf`. */
export const feedCursorOf = (replica: Replica): FeedCursor =>
  new FeedCursor(() => internalsOf(replica).queries.database, cacheSourceOf(replica).closing);
