import type { ServerUuid } from "@concordat/crdt";
import { jsonRow } from "./meta.js";

/**
 * The writers of this node's former server UUIDs that have changes which no partner is known to have. Those changes
 * stay this node's own, so it may still correct their timestamps. See section 1 of the data model.
 */
export interface InheritedWriters {
  readonly writers: readonly ServerUuid[];
  /** The time of the newest change by these writers that a partner may have, in microseconds. */
  readonly sharedMicros: number;
}

export const INHERITED = jsonRow<InheritedWriters>("inherited-writers");
