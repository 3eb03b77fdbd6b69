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

  /** The UUIDs that the draft has looked up, whether or not they are stored. */
  get loaded(): Uuid[] {
    return [...this.slots.keys()];
  }

  override referrersOf(targets: readonly Uuid[]): Promise<Set<Uuid>> {
    for (const uuid of targets) this.searched.add(uuid);
    return super.referrersOf(targets);
  }
}
