import { type AreaFeedState, isCompleteFor } from "../database/area-feed-state.js";
import { type BackgroundJob, NOW } from "../database/background-job.js";
import { CommitBuilder } from "../database/commit-builder.js";
import type { Database } from "../database/database.js";
import { AREA_ROWS, entriesAfter, uuidAtEnd } from "../database/key-space.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { storedEntryOf } from "../database/rows.js";
import { firstPageOf, removalsOfRows } from "../database/snapshot-reads.js";

/** The number of rows in one commit of the build. Other writes wait for at most one such commit. */
const ROWS_PER_COMMIT = 1_024;

/**
 * Builds a full node's area feed in the background. A build is needed when the node first uses areas, after a refresh,
 * and after a repair. An interrupted build continues where it stopped.
 */
export const areaFeedBuild = (
  { database, log }: ReplicaContext,
  areaAttribute: () => string | undefined,
): BackgroundJob => ({
  needs: "write",
  dueAtMs: () => {
    const { site, state } = database();
    const attribute = areaAttribute();
    return attribute === undefined || site || isCompleteFor(state.areaFeed, attribute) ? undefined : NOW;
  },
  step: (locked) => locked((current) => buildPage(current, areaAttribute() as string)),
  onFailure: (message, failures) =>
    log.debug("area_feed_not_built", `Could not index the change feed by area: ${message}`, { failures }),
});

/** Removes one page of outdated rows or, if none are left, lists the next page of entries. */
const buildPage = async (database: Database, attribute: string): Promise<void> => {
  const { state, store } = database;
  const builder = new CommitBuilder(database);
  const before = state.areaFeed;
  const after = before?.phase === "building" && before.attribute === attribute ? before.reached : undefined;
  const outdated = after ? [] : (await firstPageOf(store, AREA_ROWS, ROWS_PER_COMMIT)).rows;
  if (outdated.length > 0) {
    builder.advanceAreaFeed({ attribute, phase: "outdated" }, []);
    return builder.commit(removalsOfRows(outdated));
  }
  const { rows, more } = await firstPageOf(store, entriesAfter(after), ROWS_PER_COMMIT);
  const last = more ? rows.at(-1) : undefined;
  const feed: AreaFeedState = last
    ? { attribute, phase: "building", reached: uuidAtEnd(last.key) }
    : { attribute, phase: "complete" };
  builder.advanceAreaFeed(
    feed,
    rows.map(({ value }) => storedEntryOf(value)),
  );
  await builder.commit();
};
