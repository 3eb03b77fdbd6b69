import type { AttributeChange } from "../subject/node-writes.js";

export type PeerEntry = readonly [id: string, attributes: Readonly<Record<string, unknown>>];

/**
 * A replica of another library, with entries modelled as that library's documentation recommends.
 *
 * `Seen` describes the changes that a replica already has. `Offer` contains the changes that the replica is missing.
 */
export interface Peer<Seen = unknown, Offer = unknown> {
  /** Creates the first `count` sample entries. */
  fill(count: number): void | Promise<void>;
  /** Sets one attribute on each entry in a range. */
  change(changes: AttributeChange): void | Promise<void>;
  seen(): Seen;
  /** Returns the changes that a replica in state `seen` is missing, or all data if `seen` is undefined. */
  offer(seen: Seen | undefined): Offer;
  /**
   * Applies an offer, and resolves once all entries are readable. `isAll` means that this replica is empty and the
   * offer contains all data.
   */
  take(offer: Offer, isAll: boolean): void | Promise<void>;
  /** Returns all entries, in any order. */
  entries(): Iterable<PeerEntry> | Promise<Iterable<PeerEntry>>;
  end?(): Promise<void>;
}
