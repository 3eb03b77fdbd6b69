import type { EntryState } from "@concordat/crdt";

/**
 * The members of an entry that indexes and constraints read. Every `EntryState` has them, but the reverse is not true.
 * A result of `changedExcerpts` has only this type, so it cannot be encoded, merged or stored.
 */
export type CheckedEntry = Pick<EntryState, "kind" | "uuid" | "createdAt" | "attributes">;
