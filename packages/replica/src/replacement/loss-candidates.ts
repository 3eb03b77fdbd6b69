import { type EntryState, type Uuid, uuidFromBytes } from "@concordat/crdt";
import type { Database } from "../database/database.js";
import { feedBetween } from "../database/key-space.js";
import { pagesIn } from "../database/snapshot-reads.js";

/**
 * Remembers which entries would lose changes if a database were replaced. The scan that finds them runs while writes
 * continue. Under the write lock, only these entries and the entries that were written meanwhile have to be read again.
 */
export class LossCandidates {
  readonly #uuids = new Set<Uuid>();
  readonly #sequence: number;

  /** Call the constructor before the scan starts. */
  constructor(private readonly scanned: Database) {
    this.#sequence = scanned.state.head.sequence;
  }

  add(states: readonly EntryState[]): void {
    for (const { uuid } of states) this.#uuids.add(uuid);
  }

  /**
   * Returns the UUIDs of all entries that may lose changes now. The caller must hold the write lock.
   *
   * Returns `undefined` if any entry may lose changes, because the change feed does not list everything that has
   * happened since the scan began. That is the case after a rejoin, a new server UUID, or the purge of a late deletion.
   */
  async complete(current: Database): Promise<ReadonlySet<Uuid> | undefined> {
    const { head, purgedSequence } = current.state;
    if (current !== this.scanned || purgedSequence > this.#sequence) return undefined;
    if (head.sequence === this.#sequence) return this.#uuids;
    for await (const rows of pagesIn(current.store, feedBetween(this.#sequence, head.sequence)))
      for (const { value } of rows) this.#uuids.add(uuidFromBytes<Uuid>(value));
    return this.#uuids;
  }
}
