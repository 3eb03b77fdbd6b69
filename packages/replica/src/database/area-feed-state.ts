import type { Uuid } from "@concordat/crdt";
import type { Operation, Snapshot } from "@concordat/storage";
import type { Totals } from "../api/replica-status.js";
import { jsonRow, NO_TOTALS, readMeta } from "./meta.js";
import type { Head } from "./rows.js";
import { readHead } from "./snapshot-reads.js";

/** The state of the area feed, which is the change feed indexed by area. Readers use only a complete feed. */
export type AreaFeedState = { readonly attribute: string } & (
  | /** The stored rows cannot be trusted, and must be removed. */ { readonly phase: "outdated" }
  | /** The entries up to the UUID `reached` are listed. */ { readonly phase: "building"; readonly reached: Uuid }
  | { readonly phase: "complete" }
);

export const isListed = (feed: AreaFeedState, uuid: Uuid): boolean =>
  feed.phase === "building" ? uuid <= feed.reached : feed.phase === "complete";

export const isCompleteFor = (feed: AreaFeedState | undefined, attribute: string): boolean =>
  feed?.phase === "complete" && feed.attribute === attribute;

/**
 * The state, with a stamp of the commit that stored it. A salvage changes the entries without maintaining the
 * area feed, and the stamp then no longer matches.
 */
const AREA_FEED = jsonRow<readonly [feed: AreaFeedState, stamp: string]>("area-feed");

const stampOf = ({ sequence }: Head, { liveEntries, tombstones, recordBytes }: Totals): string =>
  `${sequence} ${liveEntries} ${tombstones} ${recordBytes}`;

export const areaFeedOperation = (feed: AreaFeedState, head: Head, totals: Totals): Operation =>
  AREA_FEED.write([feed, stampOf(head, totals)]);

/** Reads the state of the area feed. Returns `undefined` if the database has no area feed. */
export const readAreaFeed = async (snapshot: Snapshot): Promise<AreaFeedState | undefined> => {
  const [feed, stamp] = (await AREA_FEED.read(snapshot)) ?? [];
  if (feed === undefined) return undefined;
  const expected = stampOf(await readHead(snapshot), (await readMeta(snapshot))?.totals ?? NO_TOTALS);
  return stamp === expected ? feed : { attribute: feed.attribute, phase: "outdated" };
};
