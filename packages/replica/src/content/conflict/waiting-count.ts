import type { Uuid } from "@concordat/crdt";
import type { WaitingWrites } from "../../api/replica-status.js";
import type { Database } from "../../database/database.js";
import { notesFrom } from "../../database/key-space.js";
import type { ReplicaContext } from "../../database/replica-context.js";
import { pagesOf, withSnapshot } from "../../database/snapshot-reads.js";
import { AbortScope } from "../../runtime/abort-scope.js";
import { takeWaitingChange, WAITING, waitingOf } from "../write/waiting-writes.js";
import { sidesOf } from "./waiting-conflicts.js";

/** The shortest pause between two counts that other commits cause. Each stored write adds a millisecond to it. */
const PAUSE_MS = 1_000;

/**
 * Counts the `waiting` conflicts for the status. Any commit can resolve one, by bringing the same changes from another
 * full node. So while writes wait, they are counted again after commits, with a pause that limits the cost.
 */
export class WaitingCount {
  /** The result of the latest count; `undefined` if nothing waits. */
  current: WaitingWrites | undefined;
  #database: Database | undefined;
  /** The number of stored waiting writes, including those that no longer change anything. */
  #stored = 0;
  #isOutdated = false;
  #isUrgent = false;
  #isRunning = false;
  #pause: AbortScope | undefined;

  constructor(private readonly context: Pick<ReplicaContext, "clock" | "closing" | "database">) {}

  /** Counts for the first time. Call it before the replica is used. */
  async start(): Promise<void> {
    this.#database = this.context.database();
    await this.#count();
  }

  /** Call it after each commit, and after the database has been replaced. */
  noteCommit(): void {
    const database = this.context.database();
    const hasChanged = takeWaitingChange(database) || database !== this.#database;
    this.#database = database;
    this.#isUrgent ||= hasChanged;
    this.#isOutdated ||= hasChanged || this.#stored > 0;
    if (hasChanged) this.#pause?.abort();
    if (this.#isOutdated && !this.#isRunning) void this.#countWhileOutdated();
  }

  async #countWhileOutdated(): Promise<void> {
    const { clock, closing } = this.context;
    this.#isRunning = true;
    while (this.#isOutdated && !closing.aborted) {
      this.#isOutdated = false;
      this.#isUrgent = false;
      // If the store fails, the previous result stays, and the count is repeated after the pause.
      await this.#count().catch(() => {
        this.#isOutdated = true;
      });
      if (this.#isUrgent || (this.#stored === 0 && !this.#isOutdated)) continue;
      this.#pause = new AbortScope([closing]);
      await clock.sleep(PAUSE_MS + this.#stored, this.#pause.signal, true);
      this.#pause.release();
    }
    this.#isRunning = false;
  }

  async #count(): Promise<void> {
    const database = this.context.database();
    const [entries, sites] = [new Set<Uuid>(), new Set<string>()];
    let stored = 0;
    await withSnapshot(database.store, async (snapshot) => {
      for await (const rows of pagesOf(snapshot, notesFrom(WAITING)))
        for (const { value } of rows) {
          stored += 1;
          const { origin, state } = waitingOf(new TextDecoder().decode(value));
          const { held, merged } = await sidesOf(database, snapshot, state);
          if (merged === undefined || merged === held) continue;
          entries.add(state.conflictOf ?? state.uuid);
          sites.add(origin);
        }
    });
    this.#stored = stored;
    this.current = entries.size === 0 ? undefined : { entries: entries.size, sites: [...sites].sort() };
  }
}
