import type { Replica } from "../api/replica.js";
import { AREA } from "../api/site.js";
import type { Transaction } from "../api/transaction.js";
import { siteAreasOf } from "../internals/area-access.js";
import { cacheSourceOf } from "../internals/entry-scans.js";
import { internalsOf } from "../internals/internals-of.js";
import { FeedCursor } from "../read/feed-cursor.js";
import { type EntryEffect, outlineEffects } from "../transaction/client-writes.js";

/** @deprecated Use `siteAreasOf`. */
export const isSite = (replica: Replica): boolean => siteAreasOf(replica) !== undefined;

/** @deprecated Use `cacheSourceOf`. */
export const feedCursorOf = (replica: Replica): FeedCursor =>
  new FeedCursor(() => internalsOf(replica).queries.database, cacheSourceOf(replica).closing);

/** Returns the result of `outlineEffects` with complete views. */
export const effectsOf = async (transaction: Transaction): Promise<EntryEffect[]> =>
  (await outlineEffects(transaction, AREA)).map(({ after, before }) => ({
    before: before?.view(),
    after: after?.view(),
  }));
