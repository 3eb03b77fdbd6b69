import type { Uuid } from "@concordat/crdt";
import { WriteBatch } from "./write-batch.js";

/**
 * A batch that is never committed. Another batch adopts the draft's entries, or the draft is discarded. A draft records
 * what it has read, which shows whether other uncommitted writes could have changed its result.
 */
export class DraftBatch extends WriteBatch {
  /** The adopting batch derives the claims on unique values. */
  override readonly claims = undefined;
  /** The UUIDs whose referrers the draft has asked for. */
  readonly searched = new Set<Uuid>();
  /** The referrers that the draft has found. It may have read them without keeping them. */
  readonly #found = new Set<Uuid>();

  /** The UUIDs that the draft has looked up, whether or not they are stored. */
  get loaded(): Uuid[] {
    return [...this.slots.keys(), ...this.#found];
  }

  override async referrersOf(targets: readonly Uuid[]): Promise<Set<Uuid>> {
    for (const uuid of targets) this.searched.add(uuid);
    const referrers = await super.referrersOf(targets);
    for (const uuid of referrers) this.#found.add(uuid);
    return referrers;
  }
}
