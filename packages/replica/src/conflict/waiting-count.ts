import { type ChangeId, type Ruv, type ServerUuid, seenIn, type Uuid } from "@concordat/crdt";
import type { WaitingWrites } from "../api/replica-status.js";
import { entryOfWaiting, tagOfWaiting, WAITING, waitingOf } from "../areas/waiting-writes.js";
import { placementOf } from "../database/area.js";
import { type BackgroundJob, NOW } from "../database/background-job.js";
import { allows } from "../database/damage-state.js";
import type { Database } from "../database/database.js";
import { localNotesFrom, nameOfLocalNoteKey } from "../database/key-space.js";
import { localNoteOperations, readLocalNotes } from "../database/local-notes.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { SiteOffers } from "../database/site-offers.js";
import { freshPagesIn } from "../database/snapshot-reads.js";
import { uncoveredChangesOf } from "../replication/site/doubtful-changes.js";
import type { LiveWriters } from "../replication/site/live-writers.js";
import { sidesOf } from "./waiting-conflicts.js";

/** The minimum delay between counts, unless a waiting write has been added, changed or removed. */
const PAUSE_MS = 1_000;

/** The number of notes that are counted while the write lock is held once. */
const PAGE_NOTES_MAX = 128;

export interface WaitingContext extends Pick<ReplicaContext, "clock" | "database" | "writeLock"> {
  /** Returns the area attribute, if the cluster has sites and this node may write. */
  readonly placing: () => string | undefined;
  readonly hasSites: () => boolean;
  readonly liveWriters: LiveWriters;
  /** Makes the link to a site send a new request. */
  readonly reconnect: (origin: string) => void;
}

interface CountedWrite {
  /** The origin of the site whose note this is, followed by the origins of the witnesses. */
  readonly origins: readonly [string, ...string[]];
  /** Identifies the entry's area on this node. The value changes each time the entry moves. */
  readonly placement: string | undefined;
  /** Whether the write would change its entry, and is therefore listed as a conflict. */
  readonly isListed: boolean;
  /** The write's changes that the version vector did not cover. */
  readonly uncovered: readonly ChangeId[];
}

/**
 * Counts the `waiting` conflicts for the status, and removes the waiting writes whose changes have all arrived from
 * another node. All notes are read once for each database. After that, a note is read again only if the note or its
 * entry has changed, or if the version vector has come to cover one of its changes.
 *
 * If an entry has moved since the previous count, or its write has been resolved or released, the site is asked to
 * offer its writes again at once. This node can then apply the writes, or advance its version vector past them, without
 * waiting for the next periodic offer.
 */
export class WaitingCount implements BackgroundJob {
  readonly needs = "get";
  /** The result of the latest count, or `undefined` if no writes are waiting. */
  current: WaitingWrites | undefined;
  /** The database whose notes are all in its index. */
  #indexed: Database | undefined;
  /** What the latest count has seen. It is `undefined` during a count, and after a count has failed. */
  #counted: { readonly ruv: Ruv; readonly atMs: number } | undefined;
  #hasNewHello = false;

  /** The stored waiting writes, keyed by the name of the local note that stores each one. */
  readonly #writes = new Map<string, CountedWrite>();
  /** For each entry and each site's origin, the number of listed writes. */
  readonly #entries = new Map<Uuid, number>();
  readonly #sites = new Map<string, number>();
  /** For each server, a time before which the version vector covers no further change of a waiting write. */
  readonly #oldestUncoveredMicros = new Map<ServerUuid, number>();
  /** For each relayed write, whether it no longer has to wait for the authors of its changes. */
  readonly #relayed = new Map<string, boolean>();
  /** The origins of the sites that must offer their writes again. */
  readonly #askedAgain = new Set<string>();

  constructor(private readonly context: WaitingContext) {}

  /** Makes the count outdated, because a site's hello can release its relayed writes. */
  observeHello(): void {
    this.#hasNewHello = true;
  }

  dueAtMs(): number | undefined {
    const [database, counted] = [this.context.database(), this.#counted];
    const { state, waitingIndex } = database;
    if (counted === undefined || this.#indexed !== database || waitingIndex.hasChangedNote) return NOW;
    const mayHaveChanged = counted.ruv !== state.ruv || (this.#hasNewHello && this.#relayed.size > 0);
    const isOutdated = waitingIndex.outdated.size > 0 || (this.#writes.size > 0 && mayHaveChanged);
    return isOutdated ? counted.atMs + PAUSE_MS : undefined;
  }

  followsCommits(): boolean {
    return this.#writes.size > 0 || this.context.hasSites();
  }

  async step(): Promise<void> {
    const { clock, reconnect, writeLock } = this.context;
    const database = this.context.database();
    const { state, waitingIndex } = database;
    this.#counted = undefined;
    this.#hasNewHello = false;
    if (this.#indexed !== database) await this.#index(database);
    this.#outdateCovered(database);
    waitingIndex.hasChangedNote = false;
    const outdated = [...waitingIndex.outdated];
    for (let at = 0; at < outdated.length; at += PAGE_NOTES_MAX)
      // A batch marks a note as outdated before its commit, and holds the write lock until that commit has ended.
      await writeLock.run(async () => {
        if (database === this.context.database()) await this.#count(database, outdated.slice(at, at + PAGE_NOTES_MAX));
      });
    this.#releaseRelayed(database.state.ruv);
    if (this.#askedAgain.size > 0) SiteOffers.forget(database);
    for (const origin of this.#askedAgain) reconnect(origin);
    this.#askedAgain.clear();
    const entries = this.#entries.size;
    this.current = entries === 0 ? undefined : { entries, sites: [...this.#sites.keys()].sort() };
    this.#counted = { ruv: state.ruv, atMs: clock.monotonicMs() };
  }

  /** Adds the stored notes to the index of a new database, and the notes that were counted in the previous one. */
  async #index(database: Database): Promise<void> {
    const add = (name: string): void => database.waitingIndex.observeNote(entryOfWaiting(name), name);
    for (const name of this.#writes.keys()) add(name);
    for await (const rows of freshPagesIn(database.store, localNotesFrom(WAITING)))
      for (const { key } of rows) add(nameOfLocalNoteKey(key));
    this.#indexed = database;
  }

  /** Marks the notes with a change that the version vector has come to cover. */
  #outdateCovered({ state, waitingIndex }: Database): void {
    const seen = seenIn(state.ruv);
    if ([...this.#oldestUncoveredMicros].every(([server, micros]) => seen(server) < micros)) return;
    this.#oldestUncoveredMicros.clear();
    for (const [name, { uncovered }] of this.#writes)
      if (uncovered.some(({ server, ts }) => ts <= seen(server))) waitingIndex.outdated.set(name, entryOfWaiting(name));
      else this.#watch(uncovered);
  }

  #watch(uncovered: readonly ChangeId[]): void {
    for (const { server, ts } of uncovered)
      this.#oldestUncoveredMicros.set(server, Math.min(ts, this.#oldestUncoveredMicros.get(server) ?? ts));
  }

  async #count(database: Database, page: readonly (readonly [name: string, uuid: Uuid])[]): Promise<void> {
    const { state, store, waitingIndex } = database;
    const notes = await readLocalNotes(
      store,
      page.map(([name]) => name),
    );
    const arrived = new Map<string, undefined>();
    for (const [at, [name, uuid]] of page.entries()) {
      const note = notes[at];
      const waiting = note === undefined ? undefined : waitingOf(note, state.ruv);
      if (waiting === undefined) {
        this.#record(name, undefined);
        waitingIndex.forget(uuid, name);
      } else {
        const { held, merged } = await sidesOf(database, store, waiting.state);
        const uncovered = uncoveredChangesOf(waiting.state, state.ruv);
        // In a database with holes, an entry that seems to have been purged may be lost.
        const isPurged = merged === undefined && uncovered.length === 0 && allows(database, "list");
        if (isPurged || (held && merged === held)) arrived.set(name, undefined);
        const write: CountedWrite = {
          origins: [waiting.origin, ...waiting.witnesses.map(({ origin }) => origin)],
          placement: held && JSON.stringify(placementOf(held, this.context.placing() ?? "")),
          isListed: merged !== undefined && merged !== held,
          uncovered,
        };
        this.#record(name, arrived.has(name) ? undefined : write, waiting.reason === "relayed");
      }
      waitingIndex.outdated.delete(name);
    }
    if (arrived.size === 0) return;
    try {
      await store.commit({ operations: localNoteOperations(arrived) });
      for (const name of arrived.keys()) waitingIndex.forget(entryOfWaiting(name), name);
    } catch {
      // A full disk must not stop the count. These notes are not listed, and the next start removes them.
    }
  }

  /** Replaces what the previous count has found for the note `name`. */
  #record(name: string, write: CountedWrite | undefined, isRelayed = false): void {
    const before = this.#writes.get(name);
    if (before?.isListed) this.#addListed(name, before, -1);
    if (write?.isListed) this.#addListed(name, write, 1);
    if (before && (write === undefined || write.placement !== before.placement)) this.#askAgain(before);
    if (write && isRelayed) this.#relayed.set(name, this.#relayed.get(name) ?? false);
    else this.#relayed.delete(name);
    if (write) this.#writes.set(name, write);
    else this.#writes.delete(name);
    this.#watch(write?.uncovered ?? []);
  }

  #addListed(name: string, { origins }: CountedWrite, difference: number): void {
    addTo(this.#entries, entryOfWaiting(name), difference);
    addTo(this.#sites, origins[0], difference);
  }

  /**
   * Asks for the relayed writes that have just stopped waiting for their authors. This reads nothing from the store.
   */
  #releaseRelayed(ruv: Ruv): void {
    for (const [name, wasReleased] of this.#relayed) {
      const write = this.#writes.get(name) as CountedWrite;
      const isReleased = !write.uncovered.some(this.context.liveWriters.awaitedFromOthers(tagOfWaiting(name), ruv));
      if (isReleased && !wasReleased) this.#askAgain(write);
      this.#relayed.set(name, isReleased);
    }
  }

  #askAgain({ origins }: CountedWrite): void {
    for (const origin of origins) this.#askedAgain.add(origin);
  }
}

/** Changes the count of `key`, and removes a key whose count reaches zero. */
const addTo = <K>(counts: Map<K, number>, key: K, difference: number): void => {
  const count = (counts.get(key) ?? 0) + difference;
  if (count > 0) counts.set(key, count);
  else counts.delete(key);
};
