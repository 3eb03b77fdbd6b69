import { elementKey, type Uuid } from "@concordat/crdt";
import { unreferencedAmong } from "../constraint/referrers.js";
import type { RowSource } from "../database/combined-rows.js";
import type { Database } from "../database/database.js";

/**
 * Remembers committed rows for several batches, so that one round trip to the store can serve all of them. It is valid
 * until the next commit, so its user must hold the write lock.
 */
export class SharedReads implements RowSource {
  /** The UUIDs for which a search has found no committed references. */
  readonly unreferenced = new Set<Uuid>();
  readonly #rows = new Map<string, Uint8Array | undefined>();

  constructor(private readonly database: Database) {}

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const names = keys.map(elementKey);
    const missing = keys.filter((_, at) => !this.#rows.has(names[at] as string));
    const values = missing.length === 0 ? [] : await this.database.store.getMany(missing);
    for (const [at, key] of missing.entries()) this.#rows.set(elementKey(key), values[at]);
    return names.map((name) => this.#rows.get(name));
  }

  /** Finds out which of `targets` have no references, so that no batch has to search for those targets again. */
  async searchReferences(targets: readonly Uuid[]): Promise<void> {
    for (const uuid of await unreferencedAmong(this.database, targets)) this.unreferenced.add(uuid);
  }
}
