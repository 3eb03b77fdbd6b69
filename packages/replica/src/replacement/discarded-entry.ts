import { type ChangeId, deletedAtOf, type EntryState, type LiveEntry } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import { portableState } from "../content/read/neutral-record.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { entryView } from "../schema/view/entry-view.js";

/**
 * An entry that loses changes when its database is replaced. Includes hidden values, and the values of a deleted entry.
 */
export interface DiscardedEntry extends Entry {
  readonly deletedAt: ChangeId | undefined;
  /** The complete state of the entry as text, for `recoverDiscarded`. */
  readonly state: string;
}

export async function* discardedEntries(
  pages: AsyncIterable<readonly EntryState[]> | Iterable<readonly EntryState[]>,
  merges: DeclaredMerges,
): AsyncGenerator<DiscardedEntry> {
  for await (const states of pages)
    for (const state of states) {
      const { uuid, createdAt, conflictOf, attributes } = state;
      const held: LiveEntry = { kind: "live", uuid, createdAt, conflictOf, attributes };
      const deletedAt = state.kind === "tombstone" ? deletedAtOf(state) : undefined;
      yield { ...entryView(held, merges), deletedAt, state: portableState(state) };
    }
}
