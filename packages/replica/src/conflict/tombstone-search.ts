import { type ChangeId, type EntryState, type Uuid, undeletedEntry, versionsOf } from "@concordat/crdt";
import type { KeyRange, Row } from "@concordat/storage";
import { parentOf } from "../areas/parents.js";
import type { Database } from "../database/database.js";
import { feedKey, purgeRowsThrough, SPACES, uuidAtEnd } from "../database/key-space.js";
import { transactionIdOf } from "../database/record-uuid.js";
import type { RuleList } from "../database/rule-list.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { readStates } from "../database/stored-state.js";

export const deletionsOf = (state: EntryState): ChangeId[] =>
  state.kind === "live" ? [] : versionsOf(state.deletion).map(({ changeId }) => changeId);

/**
 * Finds deleted children without the history. The purge index lists a tombstone at or before the time of its deletion,
 * unless the tombstone has a conflict. A search can start without the write lock, and `catchUp` completes it.
 */
export class TombstoneSearch {
  readonly #childrenByTransaction = new Map<Uuid, Set<Uuid>>();
  readonly #rules: RuleList;
  /** The feed number at which the search started. */
  readonly #startSequence: number;
  #searchedMicros = -1;

  constructor(private readonly database: Database) {
    this.#rules = database.rules;
    this.#startSequence = database.state.head.sequence;
  }

  async childrenDeletedBy(deletion: ChangeId): Promise<Iterable<Uuid>> {
    if (deletion.ts > this.#searchedMicros) await this.#searchThrough(deletion.ts);
    return this.#childrenByTransaction.get(transactionIdOf(deletion)) ?? [];
  }

  /**
   * Reads the entries that have changed since the search started. The caller must hold the write lock.
   *
   * @returns false if the search is useless, because the database or its rules have been replaced.
   */
  async catchUp(database: Database): Promise<boolean> {
    if (database !== this.database || database.rules !== this.#rules) return false;
    const changed = { ...SPACES.feed, from: feedKey(this.#startSequence + 1) };
    if (this.#searchedMicros >= 0) await this.#read(changed, ({ value }) => uuidAtEnd(value));
    return true;
  }

  async #searchThrough(micros: number): Promise<void> {
    if (this.#searchedMicros < 0) await this.#read(SPACES.conflict);
    await this.#read({ ...purgeRowsThrough(micros), from: purgeRowsThrough(this.#searchedMicros).to as Uint8Array });
    this.#searchedMicros = micros;
  }

  async #read(range: KeyRange, readUuid = ({ key }: Row): Uuid => uuidAtEnd(key)): Promise<void> {
    for await (const rows of pagesIn(this.database.store, range))
      for (const state of await readStates(this.database, rows.map(readUuid))) this.#observe(state);
  }

  #observe(state: EntryState | undefined): void {
    if (state?.kind !== "tombstone" || !parentOf(this.database, undeletedEntry(state))?.cascades) return;
    for (const id of deletionsOf(state).map(transactionIdOf)) {
      const children = this.#childrenByTransaction.get(id) ?? new Set();
      this.#childrenByTransaction.set(id, children.add(state.conflictOf ?? state.uuid));
    }
  }
}
