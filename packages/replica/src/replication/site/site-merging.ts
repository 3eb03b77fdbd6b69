import type { EntryState } from "@concordat/crdt";
import type { WriteBatch } from "../../content/write/write-batch.js";

/** Merges one stream between a site and a whole node, on either end. Call it in the writer's turn. */
export interface SiteMerging {
  merge(batch: WriteBatch, states: readonly EntryState[]): Promise<void>;
  /** Adds to the commit that ends the stream. */
  end?(batch: WriteBatch): Promise<void>;
  /** Set once something was left out. Nothing of the stream is covered then, so that it comes again. */
  readonly shortfall?: Error | undefined;
}
