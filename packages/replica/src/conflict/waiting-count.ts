import type { Uuid } from "@concordat/crdt";
import type { WaitingWrites } from "../api/replica-status.js";
import { tagOfWaiting, takeWaitingChange, WAITING, waitingOf } from "../areas/waiting-writes.js";
import { placementOf } from "../database/area.js";
import { allows } from "../database/damage-state.js";
import type { Database } from "../database/database.js";
import { localNotesFrom, nameOfLocalNoteKey } from "../database/key-space.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { SiteOffers } from "../database/site-offers.js";
import { pagesOf, withSnapshot } from "../database/snapshot-reads.js";
import { hasAwaitedChange } from "../replication/site/doubtful-changes.js";
import type { LiveWriters } from "../replication/site/live-writers.js";
import { AbortScope } from "../runtime/abort-scope.js";
import { sidesOf } from "./waiting-conflicts.js";

/**
 * The minimum delay between recounts that are triggered by unrelated commits. Each stored waiting write adds a
 * millisecond to the delay.
 */
const PAUSE_MS = 1_000;

export interface WaitingContext extends Pick<ReplicaContext, "clock" | "closing" | "database"> {
  /** Returns the area attribute, if the cluster has sites and this node may write. */
  readonly placing: () => string | undefined;
  readonly liveWriters: LiveWriters;
  /** Makes the link to a site send a new request. */
  readonly reconnect: (origin: string) => void;
}

interface StoredWrite {
  readonly origin: string;
  /** Identifies the entry's area on this node. The value changes each time the entry moves. */
  readonly placement: string | undefined;
  /** Whether the write was waiting for the author of a relayed change, and no longer has to. */
  readonly isReleased: boolean;
}

/**
 * Counts the `waiting` conflicts for the status. Any commit can resolve such a conflict, because the same changes may
 * arrive from another full node. As long as there are waiting writes, they are therefore recounted after commits, with
 * a delay that limits the cost.
 *
 * If an entry has moved since the previous count, or its write has been resolved or released, the site is asked to
 * offer its writes again at once. This node can then apply the writes, or advance its version vector past them, without
 * waiting for the next periodic offer.
 */
export class WaitingCount {
  /** The result of the latest count, or `undefined` if no writes are waiting. */
  current: WaitingWrites | undefined;
  #database: Database | undefined;
  #isOutdated = false;
  #isUrgent = false;
  #isRunning = false;
  #pause: AbortScope | undefined;

  /** The waiting writes that the latest count found, keyed by the name of the local note that stores each one. */
  #stored: ReadonlyMap<string, StoredWrite> = new Map();

  constructor(private readonly context: WaitingContext) {}

  /**
   * Performs the initial count. Call it before the replica is used. It never rejects, because data from a site must not
   * keep a node from opening. A failed count is repeated after the next `check`.
   */
  async start(): Promise<void> {
    this.#database = this.context.database();
    await this.#tryCount();
  }

  /** Must be called after each commit and each hello, and after the database has been replaced. */
  check(): void {
    const database = this.context.database();
    const hasChanged = takeWaitingChange(database) || database !== this.#database;
    this.#database = database;
    this.#isUrgent ||= hasChanged;
    this.#isOutdated ||= hasChanged || this.#stored.size > 0;
    if (hasChanged) this.#pause?.abort();
    if (this.#isOutdated && !this.#isRunning) void this.#countWhileOutdated();
  }

  async #countWhileOutdated(): Promise<void> {
    const { clock, closing } = this.context;
    this.#isRunning = true;
    while (this.#isOutdated && !closing.aborted) {
      this.#isOutdated = false;
      this.#isUrgent = false;
      await this.#tryCount();
      if (this.#isUrgent || (this.#stored.size === 0 && !this.#isOutdated)) continue;
      this.#pause = new AbortScope([closing]);
      await clock.sleep(PAUSE_MS + this.#stored.size, this.#pause.signal, true);
      this.#pause.release();
    }
    this.#isRunning = false;
  }

  /** Counts the waiting writes. If that fails, the previous result is kept, and is marked as outdated. */
  #tryCount(): Promise<void> {
    return this.#count().catch(() => {
      this.#isOutdated = true;
    });
  }

  async #count(): Promise<void> {
    const database = this.context.database();
    if (!allows(database, "get")) return;
    const [entries, sites] = [new Set<Uuid>(), new Set<string>()];
    const stored = new Map<string, StoredWrite>();
    await withSnapshot(database.store, async (snapshot) => {
      for await (const rows of pagesOf(snapshot, localNotesFrom(WAITING)))
        for (const { key, value } of rows) {
          const { origin, reason, state } = waitingOf(new TextDecoder().decode(value));
          const { held, merged } = await sidesOf(database, snapshot, state);
          const placement = held && JSON.stringify(placementOf(held, this.context.placing() ?? ""));
          const name = nameOfLocalNoteKey(key);
          const isAwaited = this.context.liveWriters.awaitedFromOthers(tagOfWaiting(name), database.state.ruv);
          stored.set(name, {
            origin,
            placement,
            isReleased: reason === "relayed" && !hasAwaitedChange(state, isAwaited),
          });
          if (merged === undefined || merged === held) continue;
          entries.add(state.conflictOf ?? state.uuid);
          sites.add(origin);
        }
    });
    const changed = [...this.#stored].filter(
      ([name, { placement }]) => !stored.has(name) || stored.get(name)?.placement !== placement,
    );
    for (const [name, write] of stored)
      if (write.isReleased && !this.#stored.get(name)?.isReleased) changed.push([name, write]);
    if (changed.length > 0) SiteOffers.forget(database);
    for (const origin of new Set(changed.map(([, write]) => write.origin))) this.context.reconnect(origin);
    this.#stored = stored;
    this.current = entries.size === 0 ? undefined : { entries: entries.size, sites: [...sites].sort() };
  }
}
