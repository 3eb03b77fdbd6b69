import { messageOf } from "../api/replica-error.js";
import { type AreaFeedState, isCompleteFor } from "../database/area-feed-state.js";
import { CommitBuilder } from "../database/commit-builder.js";
import { allows } from "../database/damage-state.js";
import type { Database } from "../database/database.js";
import { AREA_ROWS, entriesAfter, uuidAtEnd } from "../database/key-space.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { storedEntryOf } from "../database/rows.js";
import { firstPageOf, removalsOfRows } from "../database/snapshot-reads.js";
import { retryDelayMs } from "../runtime/retry-delay.js";

/** The number of rows in one commit of the build. Other writes wait for at most one such commit. */
const ROWS_PER_COMMIT = 1_024;

/**
 * Builds a full node's area feed in the background. A build is needed when the node first uses areas, after a refresh,
 * and after an older version has written to the database. An interrupted build continues where it stopped.
 */
export class AreaFeedBuild {
  #isRunning = false;

  /** @param attribute returns the area attribute, or `undefined` if this node does not use areas. */
  constructor(
    private readonly context: ReplicaContext,
    private readonly attribute: () => string | undefined,
  ) {}

  /** Starts a build if one is needed. This call is cheap. */
  check(): void {
    if (!this.#isRunning && this.#dueAttribute() !== undefined) void this.#run();
  }

  #dueAttribute(): string | undefined {
    const { site, state } = this.context.database();
    const attribute = this.attribute();
    if (attribute === undefined || site || !allows(this.context.database(), "write") || this.context.closing.aborted)
      return undefined;
    return isCompleteFor(state.areaFeed, attribute) ? undefined : attribute;
  }

  async #run(): Promise<void> {
    const { clock, closing, database, log, writeLock } = this.context;
    this.#isRunning = true;
    for (let failures = 0; this.#dueAttribute() !== undefined; ) {
      try {
        await writeLock.run(async () => {
          const attribute = this.#dueAttribute();
          if (attribute !== undefined) await buildPage(database(), attribute);
        });
        failures = 0;
      } catch (error) {
        failures += 1;
        log.debug("area_feed_not_built", `Could not index the change feed by area: ${messageOf(error)}`, { failures });
        await clock.sleep(retryDelayMs(failures, this.context), closing, true);
      }
    }
    this.#isRunning = false;
  }
}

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
