import type { ChangeId, Uuid } from "@concordat/crdt";
import type { GivenDate } from "./date-value.js";
import type { Attributes } from "./entry.js";
import type { Where } from "./query.js";
import type { ValueTypeName } from "./value-type.js";

/** Specifies when the entries of one kind are deleted, and whether they are archived first. */
export interface RetentionRule {
  /** The attribute that gives an entry's age. It must be a date or a day, and must be `ordered`. */
  readonly by: string;
  /** How long an entry is kept after its date. The default is seven days, which gives offline nodes time to sync. */
  readonly keepMs?: number | undefined;
  /** Restricts the rule to the matching entries. */
  readonly where?: Where | undefined;
  /** Receives entries before they are deleted. A kind with an archive must have a rule on only one node. */
  readonly archive?: Archive | undefined;
}

/**
 * Stores rows, and resolves once they are durable. If the promise rejects, nothing is deleted.
 *
 * An entry can be delivered again, for example after a crash. Two rows belong to the same entry if they have the same
 * `uuid`, and either the same `date` or the same `createdAt.ts`. Keep the row with the highest `changedAt.ts`. If
 * several rows tie, keep the row that was delivered last.
 */
export interface Archive {
  (rows: readonly ArchiveRow[]): Promise<unknown>;
  /** @internal */
  readonly marker?: ArchiveMarker;
}

/**
 * Records which node may write to an archive.
 *
 * @internal
 */
export interface ArchiveMarker {
  readonly location: string;
  /** The name under which this node owns the archive. The default is a random ID that is stored in the database. */
  readonly node: string | undefined;
  /** Returns the owner, or `undefined` if the archive has no marker. */
  read(): Promise<string | undefined>;
  write(owner: string): Promise<void>;
}

/** An entry as an archive receives it. Attributes use their stored names. */
export interface ArchiveRow {
  readonly kind: string;
  readonly uuid: Uuid;
  /** The date that made the entry due. A child that is deleted with its parent has the parent's date. */
  readonly date: GivenDate;
  readonly createdAt: ChangeId;
  /** The change that has restored the entry after a deletion, if any. */
  readonly restoredAt?: ChangeId;
  /** The newest stored change to the entry, including changes that only removed values. */
  readonly changedAt: ChangeId;
  /** The values of the declared attributes, including defaults. */
  readonly attributes: Attributes;
  /** The values that the kind does not declare or accept. */
  readonly rest: Attributes;
  /** The type of each declared attribute. Sets and maps have the type `json`. */
  readonly types: ReadonlyMap<string, Exclude<ValueTypeName, "file"> | "day">;
}

/** The state of one retention rule. */
export interface RetentionStatus {
  readonly kind: string;
  /**
   * A `waiting` rule needs a confirmation with `runRetention`, unless `waitsFor` is set. A `failed` rule is retried
   * every minute. A rule is `behind` if the history has no space for more deletions, or if a pass has been running for
   * over a day.
   */
  readonly state: "active" | "waiting" | "failed" | "behind";
  /** Explains any state other than `active`. */
  readonly message?: string;
  /** The full nodes that may have renewed due entries. Those entries stay until this node has pulled from them. */
  readonly waitsFor?: readonly {
    readonly origin: string;
    /** The time of the last pull from the node, or else the start of the wait. */
    readonly sinceMs: number;
    /** Whether that was over a day ago. */
    readonly isOverdue: boolean;
  }[];
  /** The last completed pass. The count of deleted entries does not include their children. */
  readonly lastPass?: { readonly atMs: number; readonly deleted: number; readonly held: number };
}

/** The state of one retention rule, and the entries that are currently past their date. */
export interface RetentionReport extends RetentionStatus {
  readonly archives: boolean;
  /** Entries with a date before this time are past their date, according to the node's wall clock. */
  readonly cutoffMs: number;
  /** The number of entries that a pass would delete. */
  readonly due: number;
  /** The number of children that would be deleted with those entries. */
  readonly children: number;
  /** The number of entries that are past their date but are kept, by reason. */
  readonly held: {
    /** The entry was created, imported or restored less than `keepMs` ago. */
    readonly recent: number;
    /** An entry that will remain refers to the entry or to one of its children. */
    readonly referenced: number;
    /** The entry or one of its children has a conflict whose losing value the archive would lack. */
    readonly conflict: number;
    /** The entry has too many children, or is in a cycle that is too large, to delete in one transaction. */
    readonly oversized: number;
    /** A node in `waitsFor` may have renewed the entry. The field is absent if there is no such entry. */
    readonly unsynced?: number;
  };
  /** The number of entries of the kind that never become due because their date is invalid, if there are any. */
  readonly invalidDates?: number;
}

/** Options for `Replica.runRetention`. */
export interface RunRetentionOptions {
  /** Judges all existing entries by their date alone, even if they were created, imported or restored recently. */
  readonly includeRecent?: boolean | undefined;
  /** Makes this node the owner of its Parquet archives, even if a marker is missing or names another node. */
  readonly takeOver?: boolean | undefined;
  /**
   * Stops waiting for the nodes with these origins, until this node pulls from them again. Entries that only those nodes
   * have renewed will be deleted.
   */
  readonly forget?: readonly string[] | undefined;
}
