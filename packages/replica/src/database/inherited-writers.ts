import type { ServerUuid } from "@concordat/crdt";
import { jsonRow } from "./meta.js";

/**
 * The writers from this node's former server UUIDs whose changes are not all known to have reached a partner. This node
 * still owns those changes, so it may still correct their timestamps. See section 1 of the data model.
 */
export interface InheritedWriters {
  readonly writers: readonly ServerUuid[];
  /** The time of the newest change by these writers that a partner may have, in microseconds. */
  readonly sharedMicros: number;
}

export const INHERITED = jsonRow<InheritedWriters>("inherited-writers");
