import {
  type ChangeId,
  type EntryState,
  isUnseen,
  type MissedRemovals,
  missedRemovals,
  type Ruv,
  type Seen,
  type ServerUuid,
  seenIn,
  type Uuid,
} from "@concordat/crdt";
import { type Cursor, NOTHING_SCANNED, placeOfCursor } from "@concordat/protocol";
import type { Creation } from "../../content/write/batch-entries.js";
import type { WriteBatch } from "../../content/write/write-batch.js";
import type { CommitBuilder } from "../../database/commit-builder.js";
import type { Database } from "../../database/database.js";
import { entriesBetween, uuidAtEnd } from "../../database/key-space.js";
import { newServerUuid } from "../../database/site-state.js";
import { pagesIn } from "../../database/snapshot-reads.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import type { Joining, Removals } from "../session/joining.js";
import { joinedParts } from "./apply-entries.js";
import type { BegunStream } from "./pull-request.js";
import type { AppliedGroup, ReceivedEntry } from "./step-group.js";

export interface RejoinContext {
  readonly joining: Joining;
  /** Receives the entries that were deleted elsewhere, before they are removed here. */
  readonly keepRemoved: ((states: readonly EntryState[]) => Promise<void>) | undefined;
}

/**
 * Merges a whole copy of a supplier into the own database, after this node has missed deletions that the supplier has
 * purged. What one side has seen and no longer has was removed there. Knows in memory how far the copy has come, so
 * that it goes on after a lost connection, and begins anew after a start. Model, section 6.
 */
export class Rejoin {
  /** Where the supplier is to go on. */
  cursor: Cursor | undefined;
  #isMerging = false;
  /** Own entries up to here were looked for in the stream. */
  #scanned: Uuid | undefined = NOTHING_SCANNED;
  /** Own creations that the supplier has seen, and lacked when the stream passed them. */
  readonly #absent = new Map<string, Creation>();
  /** Creations that came under another uuid than they have here, or may have after their commit. */
  readonly #met = new Set<string>();
  /**
   * Removals in entries that one side had deleted: nobody stores them any more. Whoever misses them has to rejoin, like
   * after a purge.
   */
  readonly removed: Removals = new Map();
  readonly missed: MissedRemovals;
  /** Where this copy wrote values anew. */
  #lateChange: ChangeId | undefined;
  #moves: number;

  /** @param first the vector of the first stream. */
  constructor(
    readonly supplier: ServerUuid,
    readonly first: Ruv,
    private readonly database: Database,
    private readonly context: RejoinContext,
  ) {
    this.#moves = database.movedCreations;
    const server = newServerUuid(database.random);
    this.missed = missedRemovals({ ours: database.state.ruv, theirs: first }, server, (change) => {
      this.#lateChange = change;
    });
  }

  /**
   * Whether the copy may go on in `database`. Another pull may have moved an entry to a uuid that the copy has passed
   * already, or a commit of the copy may have failed.
   */
  goesOnIn(database: Database): boolean {
    return !this.#isMerging && database === this.database && database.movedCreations === this.#moves;
  }

  /** Everything up to `cursor` is stored. */
  committed(cursor: Cursor | undefined): void {
    this.#isMerging = false;
    this.#moves = this.database.movedCreations;
    this.cursor = cursor ?? this.cursor;
  }

  /** Adds a group of a stream to `batch`. Call it in the writer's turn, and then `committed`. */
  async merge(batch: WriteBatch, group: AppliedGroup, { ruv, servers }: BegunStream): Promise<void> {
    if (group.cursor === undefined) return;
    this.#isMerging = true;
    const seen = { ours: seenIn(this.database.state.ruv), theirs: seenIn(ruv) };
    await batch.load(group.entries.map(({ uuid }) => uuid));
    const passed = this.#scanned;
    // One that was absent when the stream passed it may come after all.
    const ahead = passed === undefined ? [] : group.entries.filter(({ uuid }) => uuid > passed);
    const same = sameEntries(batch, ahead, servers);
    const states = joinedParts(group.entries.filter(({ uuid }) => !same.has(uuid)));
    const { scanned } = placeOfCursor(group.cursor);
    await this.#look(batch, same, { scanned, theirs: seen.theirs });
    await this.context.joining.merge(batch, states, seen, this);
    for (const state of states) {
      this.#absent.delete(nameOf(state));
      if (state.conflictOf || batch.held(state)?.uuid !== state.uuid) this.#met.add(nameOf(state));
    }
    this.#scanned = scanned;
    if (this.#lateChange) batch.builder.noteUncovered(this.#lateChange.server, this.#lateChange.ts);
    if (group.isEnd) await this.#removeAbsent(batch, seen.theirs);
  }

  /** Covers what this copy has removed and written, in its last commit. */
  claim(builder: CommitBuilder): void {
    for (const [server, ts] of this.removed) builder.raisePurged(server, ts);
    if (this.#lateChange) builder.addChange(this.#lateChange.server, this.#lateChange.ts);
  }

  /** Removes what the supplier has deleted, in the commit that claims its vector. */
  async #removeAbsent(batch: WriteBatch, theirs: Seen): Promise<void> {
    const absent = [...this.#absent.values()];
    const removed: EntryState[] = [];
    for (let start = 0; start < absent.length; start += REPLICA_LIMITS.entriesReadMax) {
      const some = absent.slice(start, start + REPLICA_LIMITS.entriesReadMax);
      await batch.loadFor(some);
      for (const creation of some) {
        const held = batch.held(creation);
        if (held === undefined) continue;
        const left = this.context.joining.deletedElsewhere(batch, held, theirs, this.removed);
        if (left === undefined) removed.push(held);
        else if (left !== held) batch.stage(left);
      }
    }
    if (removed.length === 0) return;
    await this.context.keepRemoved?.(removed.filter(({ kind }) => kind === "live"));
    for (const { uuid } of removed) batch.remove(uuid);
    // Nobody who follows the feed was told of these deletions.
    batch.builder.endFeed();
  }

  /** Notes own entries that the stream has passed without bringing them. */
  async #look(
    batch: WriteBatch,
    same: ReadonlySet<Uuid>,
    { scanned, theirs }: { readonly scanned: Uuid | undefined; readonly theirs: Seen },
  ): Promise<void> {
    if (this.#scanned === undefined || scanned === this.#scanned) return;
    const from = this.#scanned === NOTHING_SCANNED ? undefined : this.#scanned;
    for await (const rows of pagesIn(batch.database.store, entriesBetween(from, scanned))) {
      const uuids = rows.map(({ key }) => uuidAtEnd(key));
      await batch.load(uuids);
      for (const uuid of uuids) {
        const held = same.has(uuid) ? undefined : batch.current(uuid);
        if (held === undefined || isUnseen(held.createdAt, theirs) || this.#met.has(nameOf(held))) continue;
        const { createdAt, conflictOf } = held;
        this.#absent.set(nameOf(held), { uuid, createdAt, conflictOf });
      }
    }
  }
}

/**
 * Entries that are stored here byte by byte as they came, most of them after a short absence. Not those that have lost
 * their uuid, maybe only since the stream passed it.
 */
const sameEntries = (
  batch: WriteBatch,
  entries: readonly ReceivedEntry[],
  servers: readonly ServerUuid[],
): ReadonlySet<Uuid> => {
  const own = batch.database.table.servers;
  if (!servers.every((server, index) => own[index] === server)) return new Set();
  // A part of an entry may be all that is here.
  const isWhole = ({ uuid }: ReceivedEntry, index: number): boolean =>
    entries[index - 1]?.uuid !== uuid && entries[index + 1]?.uuid !== uuid;
  return new Set(
    entries
      .filter((entry, index) => isWhole(entry, index) && batch.holds(entry.uuid, entry.record))
      .map(({ uuid }) => uuid)
      .filter((uuid) => batch.nameOf(uuid) === uuid),
  );
};

const nameOf = ({ createdAt, conflictOf, uuid }: Creation): string =>
  `${conflictOf ?? uuid} ${createdAt.ts} ${createdAt.server}`;
