import type { Uuid } from "@concordat/crdt";

/**
 * Maps entries to the local notes that hold their waiting writes, and remembers which notes must be counted again. The
 * index is kept only in memory, and may name a note whose commit has failed. Callers must hold the write lock.
 */
export class WaitingIndex {
  readonly #names = new Map<Uuid, Set<string>>();
  /** The notes that have changed since their last count, or whose entries have, each with its entry. */
  readonly outdated = new Map<string, Uuid>();
  /** Whether a waiting write has been added, changed or removed since the last count began. */
  hasChangedNote = false;

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  namesOf(uuid: Uuid): Iterable<string> {
    return this.#names.get(uuid) ?? [];
  }

  hasNotes(uuid: Uuid): boolean {
    return this.#names.has(uuid);
  }

  /** Records that the note `name` is being written or removed. */
  observeNote(uuid: Uuid, name: string): void {
    this.#names.set(uuid, (this.#names.get(uuid) ?? new Set<string>()).add(name));
    this.outdated.set(name, uuid);
    this.hasChangedNote = true;
  }

  /** Records that an entry is being written or removed. */
  observeEntry(uuid: Uuid): void {
    for (const name of this.namesOf(uuid)) this.outdated.set(name, uuid);
  }

  /** Drops a note that is no longer stored. */
  forget(uuid: Uuid, name: string): void {
    const names = this.#names.get(uuid);
    if (names?.delete(name) && names.size === 0) this.#names.delete(uuid);
  }
}
