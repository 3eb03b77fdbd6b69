import type { Uuid } from "@concordat/crdt";
import type { WaitingWrites } from "../api/replica-status.js";
import { tagOfWaiting, WAITING, waitingOf } from "../areas/waiting-writes.js";
import { placementOf } from "../database/area.js";
import { type BackgroundJob, NOW } from "../database/background-job.js";
import type { Database, DatabaseState } from "../database/database.js";
import { localNotesFrom, nameOfLocalNoteKey } from "../database/key-space.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { SiteOffers } from "../database/site-offers.js";
import { pagesOf, withSnapshot } from "../database/snapshot-reads.js";
import { hasAwaitedChange } from "../replication/site/doubtful-changes.js";
import type { LiveWriters } from "../replication/site/live-writers.js";
import { sidesOf } from "./waiting-conflicts.js";

/**
 * The minimum delay between recounts that are triggered by unrelated commits. Each stored waiting write adds a
 * millisecond to the delay.
 */
const PAUSE_MS = 1_000;

export interface WaitingContext extends Pick<ReplicaContext, "clock" | "database" | "writeLock"> {
  /** Returns the area attribute, if the cluster has sites and this node may write. */
  readonly placing: () => string | undefined;
  readonly hasSites: () => boolean;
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
export class WaitingCount implements BackgroundJob {
  readonly needs = "get";
  /** The result of the latest count, or `undefined` if no writes are waiting. */
  current: WaitingWrites | undefined;
  /** What the latest count has seen. It is `undefined` during a count, and after a count has failed. */
  #counted: { readonly database: Database; readonly state: DatabaseState; readonly atMs: number } | undefined;
  #hasNewHello = false;

  /** The waiting writes that the latest count found, keyed by the name of the local note that stores each one. */
  #stored: ReadonlyMap<string, StoredWrite> = new Map();

  constructor(private readonly context: WaitingContext) {}

  /** Makes the count outdated, because a site's hello can release its relayed writes. */
  observeHello(): void {
    this.#hasNewHello = true;
  }

  dueAtMs(): number | undefined {
    const [database, counted] = [this.context.database(), this.#counted];
    if (counted?.database !== database || database.hasWaitingChange) return NOW;
    const isOutdated = this.#stored.size > 0 && (this.#hasNewHello || counted.state !== database.state);
    return isOutdated ? counted.atMs + PAUSE_MS + this.#stored.size : undefined;
  }

  followsCommits(): boolean {
    return this.#stored.size > 0 || this.context.hasSites();
  }

  async step(): Promise<void> {
    const { clock, writeLock } = this.context;
    const database = this.context.database();
    this.#counted = undefined;
    // The batch that has set the flag holds the write lock until it is committed.
    if (database.hasWaitingChange) await writeLock.run(async () => (database.hasWaitingChange = false));
    this.#hasNewHello = false;
    const { state } = database;
    await this.#count(database);
    this.#counted = { database, state, atMs: clock.monotonicMs() };
  }

  async #count(database: Database): Promise<void> {
    const [entries, sites] = [new Set<Uuid>(), new Set<string>()];
    const stored = new Map<string, StoredWrite>();
    await withSnapshot(database.store, async (snapshot) => {
      for await (const rows of pagesOf(snapshot, localNotesFrom(WAITING)))
        for (const { key, value } of rows) {
          const { origin, reason, state } = waitingOf(new TextDecoder().decode(value), database.state.ruv);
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
