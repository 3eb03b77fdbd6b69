import type { ServerUuid } from "@concordat/crdt";
import { jsonRow } from "./meta.js";

/**
 * The writer UUIDs that this node used under its former server UUIDs, and that may have changes which no partner has
 * received. This node still owns those changes, so it may still correct their timestamps. See
 * packages/replica/src/lineage/README.md.
 */
export interface InheritedWriters {
  readonly writers: readonly ServerUuid[];
  /** The time of the newest change by these writers that a partner may have, in microseconds. */
  readonly sharedMicros: number;
}

export const INHERITED = jsonRow<InheritedWriters>("inherited-writers");
