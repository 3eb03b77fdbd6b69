/*
 * A site's long stream takes several commits, and the version vector covers its entries only after the last one. If
 * such an entry moves away meanwhile, a copy for the site can cover the move, but not the entry's creation. The site
 * then keeps the entry as an unsent write, and never receives the move. The stream's last commit therefore writes the
 * area of such an entry again.
 */
import { type EntryState, isNewTo, liveSinceOf, seenIn, type Uuid } from "@concordat/crdt";
import { withArea } from "../../areas/area-writes.js";
import { stageMoved } from "../../areas/origin-notes.js";
import { ownChangeIn } from "../../batch/own-change.js";
import type { WriteBatch } from "../../batch/write-batch.js";
import type { Database } from "../../database/database.js";
import { readLocalNotes } from "../../database/local-notes.js";
import { isServerOf } from "../../database/site-state.js";
import { feedPagesBetween, withSnapshot } from "../../database/snapshot-reads.js";
import { stateOf } from "../../database/stored-state.js";
import { isRead } from "./site-permissions.js";
import type { KnownSite } from "./site-rights.js";

/** The tags of the sites that have asked for a copy since the end of their last stream. */
const COPYING = new WeakMap<Database, Set<string>>();

export const observeCopy = (database: Database, { tag }: KnownSite): void =>
  void COPYING.getOrInsertComputed(database, () => new Set()).add(tag);

export const hasAskedForCopy = (database: Database, { tag }: KnownSite): boolean =>
  COPYING.get(database)?.has(tag) ?? false;

/** Follows one stream of a site. */
export class MovedArrivals {
  /** The local note with the feed position before the site's first unfinished stream. It outlasts an interruption. */
  readonly #note: string;
  #isNoted = false;

  constructor(private readonly site: KnownSite) {
    this.#note = `site stream ${site.tag}`;
  }

  /** Call it for each commit of the stream. */
  async observe(batch: WriteBatch, isEnd: boolean): Promise<void> {
    const { database, localNotes } = batch;
    const hasCopied = isEnd && COPYING.get(database)?.delete(this.site.tag);
    if (isEnd ? !hasCopied && !this.#isNoted : this.#isNoted) return;
    const [start] = await readLocalNotes(database.store, [this.#note]);
    this.#isNoted = true;
    if (start === undefined && !isEnd) localNotes.set(this.#note, String(database.state.head.sequence));
    if (start === undefined || !isEnd) return;
    localNotes.set(this.#note, undefined);
    if (!hasCopied) return;
    const moved = await this.#findMoved(database, Number(start));
    await batch.load(moved);
    for (const entry of moved.flatMap((uuid) => batch.current(uuid) ?? [])) writeAreaAgain(batch, entry, this.site);
  }

  #findMoved(database: Database, afterSequence: number): Promise<Uuid[]> {
    const { site } = this;
    const { head, ruv } = database.state;
    return withSnapshot(database.store, async (snapshot) => {
      const moved: Uuid[] = [];
      for await (const rows of feedPagesBetween(snapshot, afterSequence, head.sequence))
        for (const state of rows.flatMap(({ entry }) => (entry ? stateOf(database, entry) : []))) {
          const isUncovered = isServerOf(site, liveSinceOf(state).server) && isNewTo(state, seenIn(ruv));
          const mover = state.attributes.get(site.attribute)?.register?.changeId.server;
          if (isUncovered && mover && !isServerOf(site, mover) && !isRead(site, state)) moved.push(state.uuid);
        }
      return moved;
    });
  }
}

/** Adds a local change to `batch` that repeats the area of `entry`, so that a site receives that area. */
export const writeAreaAgain = (batch: WriteBatch, entry: EntryState, { attribute }: KnownSite): void => {
  const area = entry.attributes.get(attribute)?.register?.value;
  stageMoved(batch, withArea(entry, attribute, area, ownChangeIn(batch)()), attribute);
};
