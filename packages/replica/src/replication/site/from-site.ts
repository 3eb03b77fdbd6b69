import {
  type EntryState,
  isElsewhere,
  isUnseen,
  joinedEntry,
  liveCreations,
  newestChangesByServer,
  nextTimestamp,
  PartedRuv,
  type Ruv,
  type Seen,
  seenIn,
} from "@concordat/crdt";
import { ProtocolError } from "@concordat/protocol";
import { withArea } from "../../content/write/area-writes.js";
import type { WriteBatch } from "../../content/write/write-batch.js";
import { isIn, placementOf } from "../../database/area.js";
import { isServerOf } from "../../database/site-state.js";
import { entriesText } from "../../runtime/entries-text.js";
import type { Joining } from "../session/joining.js";
import type { KnownSite } from "./site-rights.js";

/** What a whole node believes of a site's version vector: how far its own changes go. Pure. */
export const ownRowsOf = (site: KnownSite, ruv: Ruv): PartedRuv =>
  PartedRuv.EMPTY.with(
    [...ruv].flatMap(([server, row]) => (isServerOf(site, server) ? [[server, { ...row, purged: 0 }] as const] : [])),
  );

/** Takes what a site gives by its area, whoever wrote it. Model, section 10. */
export class FromSite {
  readonly #leftOut = { entries: 0, first: "" };

  constructor(
    private readonly site: KnownSite,
    private readonly joining: Joining,
  ) {}

  /** Set once something was left out. Nothing of the stream is covered then, so that it comes again. */
  get shortfall(): Error | undefined {
    const { entries, first } = this.#leftOut;
    if (entries === 0) return undefined;
    const message = `changes of ${entriesText(entries)} were left out, such as ${first}: the site does not write there`;
    return new ProtocolError("left_out", message, { blame: "peer", retryable: true });
  }

  async merge(batch: WriteBatch, states: readonly EntryState[]): Promise<void> {
    // A site may have missed removals that are purged here, and it lacks much that nobody has removed.
    const seen = { ours: seenIn(batch.database.state.ruv), theirs: () => 0 };
    await batch.loadFor(states);
    for (const sent of states) {
      const held = batch.held(sent);
      const merged = held && joinedEntry(held, sent, seen);
      if (held && merged === held) {
        // After a copy, a site may show what this node has elsewhere without covering it: the feed tells it again.
        if (this.#isRead(sent) && !this.#isRead(held)) batch.stage(held);
        continue;
      }
      if (!this.#takes(batch, held, sent, seen.ours)) {
        this.#leftOut.entries += 1;
        this.#leftOut.first ||= sent.conflictOf ?? sent.uuid;
        continue;
      }
      const [before] = held ? [held] : this.#foreignCreations(batch, sent);
      if (merged) batch.stage(merged);
      else await this.joining.merge(batch, [sent], seen);
      if (before) this.#keepAway(batch, before, batch.held(sent), held === undefined);
    }
  }

  #isRead(entry: EntryState): boolean {
    return isIn(this.site.reads, placementOf(entry, this.site.attribute));
  }

  #takes(batch: WriteBatch, held: EntryState | undefined, sent: EntryState, seen: Seen): boolean {
    const { attribute, sinceMicros, writes } = this.site;
    const { serverUuid } = batch.database;
    if (isElsewhere(sent) || (newestChangesByServer(sent).get(serverUuid) ?? 0) > seen(serverUuid)) return false;
    const placement = placementOf(held ?? sent, attribute);
    if (held) return isIn(writes, placement) || placement.movedMicros > sinceMicros;
    // It was deleted and purged here: nothing of it will show.
    if (!isUnseen(sent.createdAt, seen)) return true;
    // One more creation of a uuid would change what the others show.
    if (this.#foreignCreations(batch, sent).some((one) => this.#isRead(one))) return false;
    return isIn(writes, placement) || placement.movedMicros > 0;
  }

  /** The live ones under the uuid of `sent` that the site does not write. */
  #foreignCreations(batch: WriteBatch, { conflictOf, uuid }: EntryState): EntryState[] {
    const { attribute, writes } = this.site;
    return liveCreations(batch.creationsOf(conflictOf ?? uuid)).filter(
      (one) => !isIn(writes, placementOf(one, attribute)),
    );
  }

  /**
   * A site may give away, not take: what is elsewhere stays there, by a write of this node in the same commit. A new
   * creation of it goes there, too, since it may get what others write to that uuid.
   */
  #keepAway(batch: WriteBatch, before: EntryState, after: EntryState | undefined, isNew: boolean): void {
    const { builder, database } = batch;
    const { attribute, reads, writes } = this.site;
    if (after === undefined) return;
    const [was, is] = [placementOf(before, attribute), placementOf(after, attribute)];
    const isTaken = isNew ? after.kind === "live" : !isIn(writes, was) && isIn(reads, is);
    if (!isTaken || is.area === was.area) return;
    const ts = nextTimestamp(0, builder.clockMicros);
    builder.addChange(database.serverUuid, ts);
    const value = before.attributes.get(attribute)?.register?.value;
    batch.stage(withArea(after, attribute, value, { ts, server: database.serverUuid }));
  }
}
