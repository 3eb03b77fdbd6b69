import type { Operation, Store } from "@concordat/storage";

/**
 * The UUID of a special row that holds default values instead of an entry. Its attributes map each kind (a collection)
 * to that kind's defaults. The key "" is for entries without a `kind` attribute.
 */
export const DEFAULTS_UUID = "00000000-0000-0000-0000-000000000000";

/** An entry as a row for SQL queries. */
export type ProjectedEntry = LiveProjectedEntry | { readonly uuid: string; readonly isDeleted: true };

/** The row for an entry that has not been deleted. */
export interface LiveProjectedEntry {
  readonly uuid: string;
  readonly isDeleted?: false;
  /** The attributes as a JSON object. */
  readonly attributes: string;
  /** The creation time in ISO 8601 format. PostgreSQL stores it with microsecond precision. */
  readonly createdAt: string;
  readonly modifiedAt: string;
}

/**
 * Converts the store's rows to entries, because the store treats rows as opaque bytes. The projection is called once
 * for each opened database, and the returned function is called with the operations of each commit, in order.
 */
export type EntryProjection = (store: Pick<Store, "snapshot">) => Promise<ProjectEntries>;
/** Returns the entry rows to write or delete for the operations of one commit. */
export type ProjectEntries = (operations: readonly Operation[]) => readonly ProjectedEntry[];

/** Replaces U+0000 and lone surrogates in JSON with U+FFFD, because `jsonb` cannot store them. */
export const jsonbText = (json: string): string =>
  json.replace(/(\\\\)|\\u(?:0000|d[89a-f][0-9a-f]{2})/gi, (_, backslash?: string) => backslash ?? "\ufffd");
