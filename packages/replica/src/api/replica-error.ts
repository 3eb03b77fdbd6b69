import type { Uuid } from "@concordat/crdt";

export type ReplicaErrorCode =
  /** No live entry has this uuid. */
  | "entry_not_found"
  /** The entry was deleted. `again: true` brings it back. */
  | "entry_deleted"
  /** A live entry has this uuid already. */
  | "entry_exists"
  /** The entry is not at the version that the caller expected. */
  | "version_mismatch"
  /**
   * The entry would exceed the size limit, or has too many removed values until the next purge. Writes that make it
   * smaller, and deletions, always work.
   */
  | "entry_too_large"
  /** Another entry has the value of a unique attribute already. */
  | "unique_violation"
  /** The schema does not accept the entry: a required attribute is missing, or a validator refuses a value. */
  | "entry_invalid"
  /** An invalid schema, or an invalid merge kind. */
  | "invalid_schema"
  /** This replica refuses local writes: `readOnly`. */
  | "read_only"
  /** This replica is a site, and the entry is not in an area that it writes. */
  | "area_not_writable"
  /** The model or the schema does not allow this value, attribute name or change. */
  | "invalid_change"
  /** An invalid argument, such as a malformed uuid or a page limit below 1. */
  | "invalid_argument"
  /**
   * This replica lacks the attribute's merge kind: remove the attribute here, or write it on a node that has the kind.
   */
  | "unknown_merge_kind"
  /** The schema has no index on the attribute of the query. */
  | "not_indexed"
  /** A reader of all entries, or of a backup, paused for ten minutes: start again. */
  | "read_expired"
  /** No conflict has this id; it may be settled. */
  | "conflict_not_found"
  /** The token does not come from `token`. */
  | "invalid_token"
  /** This node pulls from no partner with this origin. */
  | "unknown_partner"
  /** The backup is incomplete or damaged, or not a backup at all. */
  | "backup_damaged"
  /** A backup of another version. */
  | "backup_unsupported"
  /** The partner is paused: `resumePartner` first. */
  | "partner_paused"
  /** The replica was closed. */
  | "closed"
  /** The stored data is damaged, or from a newer version if the error `isNewer`. */
  | "database_corrupt"
  /** The storage has several databases, and does not name the current one. */
  | "current_unknown";

/** The message names the entry or attribute, and the remedy. */
export class ReplicaError extends Error {
  override readonly name = "ReplicaError";

  /** The entry that a constraint refuses. */
  readonly entry: Uuid | undefined;
  /** A newer version has written the database, which is undamaged. */
  readonly isNewer?: boolean | undefined;

  constructor(
    readonly code: ReplicaErrorCode,
    message: string,
    options: ErrorOptions & { readonly entry?: Uuid; readonly isNewer?: boolean } = {},
  ) {
    super(message, options);
    this.entry = options.entry;
    this.isNewer = options.isNewer;
  }
}

/** Of whatever was thrown. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
