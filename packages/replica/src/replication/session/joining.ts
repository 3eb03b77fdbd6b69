import {
  type BothSeen,
  type ChangeId,
  deletedAsBefore,
  deletedElsewhere,
  type EntryState,
  isUnseen,
  joinedEntry,
  type MissedRemovals,
  newestChangeOfEntry,
  newestRemovals,
  nextTimestamp,
  removedAsBefore,
  type Seen,
  type ServerUuid,
  settledDeletion,
} from "@concordat/crdt";
import type { WriteBatch } from "../../content/write/write-batch.js";
import type { Database } from "../../database/database.js";
import { newServerUuid } from "../../database/site-state.js";

/** By server, the time of the newest one, in microseconds. */
export type Removals = Map<ServerUuid, number>;

export interface JoinedCopy {
  readonly missed: MissedRemovals;
  /** Gets the newest of the removals that go with entries that were deleted here. */
  readonly removed: Removals;
}

/** Merges entries of a supplier that has missed deletions which are purged here. Model, section 6. */
export class Joining {
  /** Writes deletions that meet late updates. A server has seen its own changes, so none may have written them. */
  #deleting: { readonly server: ServerUuid; readonly database: Database } | undefined;

  /**
   * @param seen `theirs` counts only if `states` are whole.
   * @param copy the whole one to which they belong.
   */
  async merge(batch: WriteBatch, states: readonly EntryState[], seen: BothSeen, copy?: JoinedCopy): Promise<void> {
    await batch.loadFor(states);
    for (const state of states) {
      const held = batch.held(state);
      const merged = held && joinedEntry(held, state, seen, copy?.missed);
      if (merged && merged !== held) batch.stage(merged);
      if (merged) continue;
      const left = isUnseen(state.createdAt, seen.ours)
        ? state
        : this.deletedElsewhere(batch, state, seen.ours, copy?.removed);
      if (left) batch.add(left);
    }
  }

  /**
   * Writes deletions anew whose supplier would keep other updates below them than this node, and deletions and removals
   * of entries that this node has announced anew since, after a fork. Call it once `sent` is merged.
   *
   * @param theirs what the supplier has seen.
   */
  settle(batch: WriteBatch, sent: readonly EntryState[], theirs: Seen): void {
    for (const state of sent) {
      const held = batch.held(state);
      const anew =
        state.kind === "tombstone" &&
        held?.kind === "tombstone" &&
        settledDeletion(held, { sent: state, seen: theirs }, () => this.#nextChange(batch, held));
      if (anew) batch.stage(anew);
      const { ts, server } = state.createdAt;
      if (ts <= (batch.database.withdrawn.get(server) ?? ts)) continue;
      for (const again of batch.creationsOf(state.conflictOf ?? state.uuid)) {
        if (again.kind !== "live" || again.createdAt.ts !== ts || again.createdAt.server === server) continue;
        const next = (): ChangeId => this.#nextChange(batch, again);
        const left =
          state.kind === "live" ? removedAsBefore(again, state, next) : deletedAsBefore(again, state, next());
        if (left !== again) batch.stage(left);
      }
    }
  }

  /** A change after all of `entry`. */
  #nextChange({ builder, database }: WriteBatch, entry: EntryState): ChangeId {
    if (this.#deleting?.database !== database) this.#deleting = { server: newServerUuid(database.random), database };
    const { server } = this.#deleting;
    builder.raiseClock(newestChangeOfEntry(entry).ts);
    const ts = nextTimestamp(0, builder.clockMicros);
    builder.addChange(server, ts);
    return { ts, server };
  }

  /** What stays of an entry that a side with `seen` has deleted and purged. */
  deletedElsewhere(batch: WriteBatch, entry: EntryState, seen: Seen, removed?: Removals): EntryState | undefined {
    const left = deletedElsewhere(entry, seen, () => this.#nextChange(batch, entry));
    if (left || !removed) return left;
    for (const [server, ts] of newestRemovals(entry)) removed.set(server, Math.max(ts, removed.get(server) ?? 0));
    return undefined;
  }
}
