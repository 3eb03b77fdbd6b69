import type { EntryState, Uuid } from "@concordat/crdt";
import type { Entry, Lookup } from "../api/entry.js";
import type { EntryKind } from "../api/entry-kinds.js";
import type { MatchPage } from "../query/match-page.js";
import type { ParsedQuery } from "../query/parsed-query.js";
import { countStaged, queryStaged, scanStaged } from "../query/query-staged.js";
import type { MatchSink } from "../query/scan-matches.js";
import { uniqueHolderOf } from "../query/unique-holder.js";
import type { UniqueKey } from "../query/unique-key.js";
import type { WrittenEntries } from "../query/written-entries.js";
import { liveView, lookupView } from "../view/entry-view.js";
import { isSeen } from "./expected-entry.js";

import { type Eventual, TransactionState } from "./transaction-state.js";

/** The reads of a local transaction, which see its own writes and those of earlier transactions in the same commit. */
export class TransactionReads extends TransactionState {
  get(given: Uuid): Eventual<Entry | undefined> {
    return this.#read(given, (state) => liveView(state, this.constraints.merges));
  }

  lookup(given: Uuid): Eventual<Lookup> {
    return this.#read(given, (state) => lookupView(state, this.constraints.merges));
  }

  matchesOf(query: ParsedQuery): Promise<MatchPage> {
    return this.calls.run(async () => queryStaged(this.database, await this.#entriesFor(query), query));
  }

  protected numberOf(query: ParsedQuery): Promise<number> {
    return this.calls.run(async () => countStaged(this.database, await this.#entriesFor(query), query));
  }

  getMany(uuids: readonly Uuid[]): Promise<readonly (Entry | undefined)[]> {
    return Promise.all(uuids.map(async (uuid) => this.get(uuid)));
  }

  scan<S extends MatchSink>(query: ParsedQuery, names: readonly string[], createSink: () => S): Promise<S> {
    return this.calls.run(async () => {
      const sink = createSink();
      await scanStaged(this.database, await this.#entriesFor(query), query, names, sink);
      return sink;
    });
  }

  override holderOf(of: EntryKind, key: UniqueKey): Promise<Uuid | undefined> {
    return uniqueHolderOf(this.database, of, key);
  }

  async isAt(given: Uuid, version: string): Promise<boolean> {
    const { merges } = this.constraints;
    return this.operation(
      given,
      (state, _, mask) => state?.kind === "live" && isSeen(state, version, mask, merges),
      true,
    );
  }

  /**
   * Returns the combined state of an entry, including this transaction's writes. It is used for resolving conflicts.
   */
  async stateOf(given: Uuid): Promise<EntryState | undefined> {
    return this.operation(given, (state) => state);
  }

  /**
   * Returns the state that is stored under exactly this `uuid`, without combining it with other creations of the entry.
   */
  async creationAt(uuid: Uuid): Promise<EntryState | undefined> {
    return this.operation(uuid, () => this.creations.get(uuid) ?? this.written.get(uuid) ?? this.batch.current(uuid));
  }

  /** Reads one entry as it will be after the `belongs` rules have been applied. */
  #read<T>(given: Uuid, view: (state: EntryState | undefined) => T): T | Promise<T> {
    const family = this.familyView;
    if (family === undefined) return this.operation(given, view);
    return this.calls.run(async () => {
      await family.update();
      return this.operation(given, (state, uuid) => view(family.entries.get(uuid) ?? state));
    });
  }

  /** Returns the uncommitted states that a query sees. */
  async #entriesFor(query: ParsedQuery): Promise<WrittenEntries> {
    const family = query.isBeforeCascades ? undefined : this.familyView;
    if (family === undefined) return this.written;
    await family.update();
    return family.asksForOrphans(query) ? this.written : family.entries;
  }
}
