import type { ChangeId, Uuid } from "@concordat/crdt";
import type { GivenDate } from "./date-value.js";
import type { Attributes } from "./entry.js";
import type { TemporalInstant } from "./temporal-value.js";

/** The history settings, which all nodes of a cluster share. */
export interface HistorySettings {
  /** Whether transactions are recorded. The default is false. */
  readonly enabled: boolean;
  /**
   * The maximum total size of the history records. Above this size, the purge removes the oldest records. The default
   * is 1 GiB.
   */
  readonly bytesMax: number;
  /** The kinds whose entries are not recorded, such as sensor readings. By default, every kind is recorded. */
  readonly excludedKinds: readonly string[];
}

/** The settings to change with `Replica.setHistory`. Omitted settings keep their value. */
export type HistorySettingsChange = { readonly [Name in keyof HistorySettings]?: HistorySettings[Name] | undefined };

/** The cluster's history settings, and statistics about the history records on this node. */
export interface HistoryStatus extends HistorySettings {
  /** The number of records. A transaction has one record for every 500 entries that it wrote. */
  readonly records: number;
  /** The total size of the records. */
  readonly bytes: number;
}

/**
 * A point in time. It is a `Date`, or an object whose `ts` is in microseconds since the Unix epoch, such as the
 * `changeId` of a transaction.
 */
export type HistoryTime = GivenDate | TemporalInstant | Pick<ChangeId, "ts">;

/** Selects transactions. A transaction must match every condition. */
export interface HistoryFilter {
  /** The IDs or short IDs of the transactions. */
  readonly transactions?: readonly string[] | undefined;
  /**
   * A prefix of the actor's name, matched on whole words. `"token price-job"` matches `"token price-job nightly"`, but
   * `"token price"` does not.
   */
  readonly by?: string | undefined;
  /**
   * The name (origin) of the site that made the transactions, even if the site has been removed. The site is recognized
   * by its writer UUIDs, whatever actor it has reported. On a full node, `revert` also undoes the site's own reverts.
   */
  readonly site?: string | undefined;
  /** The earliest time, inclusive. */
  readonly since?: HistoryTime | undefined;
  /** The latest time, inclusive. */
  readonly until?: HistoryTime | undefined;
}

/** Options for `Replica.history`. */
export interface HistoryOptions extends HistoryFilter {
  /** Returns only the transactions that wrote this entry, and only their changes to it. The entry may be deleted. */
  readonly entry?: Uuid | undefined;
  /** Returns the oldest transaction first. By default, the newest one is first. */
  readonly oldestFirst?: boolean | undefined;
  /** The maximum number of transactions on a page. The default is 100. */
  readonly limit?: number | undefined;
  /** The `next` cursor of the previous page. */
  readonly after?: string | undefined;
  /** The maximum length of `RecordedTransaction.entries`. The default is 20. Pass 0 if you need only the summary. */
  readonly entriesMax?: number | undefined;
  /** Skips this many entries of each transaction. Pass `RecordedTransaction.entriesNext` to continue a long list. */
  readonly entriesFrom?: number | undefined;
  /**
   * Ends the page early once the total size of its values reaches approximately this many bytes. If the first
   * transaction alone is larger, its `entries` list is truncated and `entriesNext` is set. By default, there is no
   * limit.
   */
  readonly bytesMax?: number | undefined;
}

/** Options for `Replica.followHistory`. */
export interface FollowHistoryOptions extends Pick<HistoryOptions, "by" | "site" | "entry"> {
  /** Resumes after this position. Use the position of the last event that you processed, or `HistoryFeed.position`. */
  readonly after?: string | undefined;
  /**
   * Starts with the transactions that the node has already recorded since this time, oldest first. It does not filter
   * the transactions that arrive later, and it is ignored if `after` is set.
   */
  readonly since?: HistoryTime | undefined;
  /** With `false`, the feed ends once it has caught up, instead of waiting for more transactions. */
  readonly follow?: boolean | undefined;
  /** The maximum length of `entries`. By default, there is no limit. */
  readonly entriesMax?: number | undefined;
  /** Truncates `entries` at approximately this many bytes, and sets `entriesNext`. By default, there is no limit. */
  readonly bytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * One event of `Replica.followHistory`. A `gap` means that transactions may be missing, because their records expired or
 * were erased before they could be read, or because the database was replaced. The feed continues after a gap.
 */
export type HistoryEvent<A = Attributes> =
  | ({ readonly kind: "transaction"; readonly position: string } & RecordedTransaction<A>)
  | { readonly kind: "gap"; readonly position: string };

/** The result of `Replica.followHistory`. A position is valid only on the node that has issued it. */
export interface HistoryFeed<A = Attributes> extends AsyncIterable<HistoryEvent<A>> {
  /** The position up to which the feed has been read. It also advances past the transactions that do not match. */
  readonly position: string;
}

/** One page of the history. */
export interface HistoryPage<A = Attributes> {
  readonly transactions: readonly RecordedTransaction<A>[];
  /** Pass this as `after` to get the next page. It is `undefined` on the last page. */
  readonly next: string | undefined;
  /** If `by` matches no transaction, this lists up to five similar actor names that do have transactions. */
  readonly similarActors?: readonly string[];
}

/** Identifies a recorded transaction. Both IDs are the same on every node. */
export interface TransactionName {
  readonly id: string;
  /**
   * An eight-digit hexadecimal ID that is easy to type. A short ID that matches several transactions is rejected as
   * ambiguous.
   */
  readonly shortId: string;
}

/** One transaction in the history: who made it, when, and what it changed. */
export interface RecordedTransaction<A = Attributes> extends TransactionName {
  /** The time of the transaction, and the writer UUID of the node that made it. */
  readonly changeId: ChangeId;
  /** The actor, such as `app`, `app ann` or `token price-job`. See `actingAs`. */
  readonly by: string;
  /**
   * The areas that the transaction wrote to, if it was made on a site. It is absent if a full node made the
   * transaction. The actor in a site's transaction is not verified.
   */
  readonly areas?: readonly string[];
  /**
   * Whether a revert has undone this transaction. If this transaction is itself a revert, the value says whether it has
   * been undone in turn.
   */
  readonly isReverted: boolean;
  /** Set if the transaction is a revert, or one step of a revert. */
  readonly revert?: RecordedRevert;
  /** Set if the transaction resolved a conflict. */
  readonly resolvesConflict?: true;
  readonly summary: TransactionSummary;
  /** The changes to the first `entriesMax` entries. */
  readonly entries: readonly RecordedChange<A>[];
  /**
   * Set if `entries` was truncated because of `bytesMax`. To get the rest, select the transaction and pass this as
   * `entriesFrom`.
   */
  readonly entriesNext?: number;
}

/**
 * Describes a recorded revert. A large revert has several steps, and this object always contains the ID of the first
 * step.
 *
 * `undone` and `redone` together list at most 100 transactions, and `isReverted` is computed from the listed
 * transactions. To get the complete lists, pass the revert's ID in the `transactions` filter.
 */
export interface RecordedRevert extends TransactionName {
  /** The transactions that this revert undid. */
  readonly undone: readonly TransactionName[];
  /** The transactions that this revert reapplied by undoing an earlier revert. */
  readonly redone: readonly TransactionName[];
  /** The number of transactions that this revert undid. It is set only if the lists are incomplete. */
  readonly undoneCount?: number;
  /** The number of transactions that this revert reapplied. It is set only if the lists are incomplete. */
  readonly redoneCount?: number;
}

/** The number of entries that a transaction created, changed and deleted. */
export interface TransactionSummary {
  readonly created: number;
  readonly changed: number;
  readonly deleted: number;
  /** The stored names of the attributes that the transaction wrote in the changed entries, sorted. */
  readonly attributes: readonly string[];
}

/** The changes that one transaction made to one entry. */
export interface RecordedChange<A = Attributes> {
  readonly uuid: Uuid;
  /** The entry's kind, if it has one. */
  readonly kind: string | undefined;
  /** Restoring a deleted entry is reported as `created`. */
  readonly action: "created" | "changed" | "deleted";
  /** Set in the history if the change has brought back a deleted entry. */
  readonly isRestored?: true;
  /**
   * The previous values of the changed attributes, as seen by the writing node. For a set, only the removed elements
   * are included. For a map, only the changed keys are included. If the entry was deleted, this field contains all of
   * its values.
   */
  readonly before: Partial<A>;
  /**
   * The new values of the changed attributes. For a set, only the added elements are included. For a map, only the
   * changed keys are included. If the entry was created, this field contains all of its values. The field is empty if
   * the entry has since changed so many times that the earlier state cannot be reconstructed.
   */
  readonly after: Partial<A>;
  /** The merge type of each attribute in `before` or `after`. */
  readonly merges: Readonly<Record<string, "register" | "set" | "map" | "counter" | "custom">>;
}

/** Options for a point-in-time read. */
export interface PastOptions {
  /** Includes the changes up to and including this time. */
  readonly at: HistoryTime;
}

/** An entry as of an earlier time, reconstructed from the changes that this node currently has. */
export interface PastEntry<A = Attributes> {
  readonly uuid: Uuid;
  readonly attributes: A;
  /**
   * False if a later change to the entry has no history record. Some values may then be missing or too new. A record is
   * missing if history was off, if the record has expired, or if another implementation made the change. The
   * flag is also false for an earlier state of an entry that several nodes created at the same time.
   */
  readonly isComplete: boolean;
}

/**
 * The result of `lookup` as of an earlier time. An entry is `absent` before its creation and after its deletion. If the
 * deletion has no history record, the entry is `absent` at any time, and `isComplete` is false.
 */
export type PastLookup<A = Attributes> =
  { readonly kind: "live"; readonly entry: PastEntry<A> } | { readonly kind: "absent"; readonly isComplete: boolean };

/** Options for `Replica.deletedEntries`. The filter applies to the transaction that deleted the entry. */
export interface DeletedEntriesOptions extends HistoryFilter, Pick<HistoryOptions, "after" | "bytesMax"> {
  /** Returns only the entries of this kind. */
  readonly kind?: string | undefined;
  /** The maximum number of entries on a page. The default is 100. */
  readonly limit?: number | undefined;
}

/** An entry that a recorded transaction deleted, and that has not been restored since. */
export interface DeletedEntry<A = Attributes> {
  readonly uuid: Uuid;
  /** The entry's kind, if it has one. */
  readonly kind: string | undefined;
  /** The last values of the entry. */
  readonly attributes: A;
  /** The transaction that deleted the entry. */
  readonly deletion: Pick<RecordedTransaction, "id" | "shortId" | "changeId" | "by">;
}

/** One page of deleted entries, with the latest deletion first. */
export interface DeletedEntriesPage<A = Attributes> {
  readonly entries: readonly DeletedEntry<A>[];
  /** Pass this as `after` to get the next page. It is `undefined` on the last page. */
  readonly next: string | undefined;
}

/** Options for `Replica.revert`. */
export interface RevertOptions {
  /** Returns the plan without writing anything. */
  readonly dryRun?: boolean | undefined;
  /** A string that is appended to the revert's actor, like the `by` option of `transact`. */
  readonly by?: string | undefined;
  /** The maximum length of `RevertOutcome.entries` and of `RevertOutcome.skippedEntries`. The default is 100. */
  readonly entriesMax?: number | undefined;
  /**
   * Truncates `RevertOutcome.entries` once the total size of its values reaches approximately this many bytes. By
   * default, there is no limit.
   */
  readonly bytesMax?: number | undefined;
  /** Called after each step, with the number of entries processed so far and the total number of entries. */
  readonly onProgress?: ((progress: { readonly done: number; readonly total: number }) => void) | undefined;
  /** Stops the revert after the current step. Run the same revert again to finish it. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Reverts the records that remain after the history was turned off. The revert itself is still recorded, so that the
   * transactions cannot be reverted again.
   *
   * @internal
   */
  readonly evenIfOff?: boolean | undefined;
}

/** The result of a revert. In a dry run, it describes the changes that the revert would make. */
export interface RevertOutcome<A = Attributes> {
  /** The IDs of the revert itself. It is `undefined` in a dry run, and if there was nothing to write. */
  readonly revert: TransactionName | undefined;
  /** The transactions that the filter selected, oldest first. */
  readonly transactions: readonly TransactionName[];
  /**
   * Set if the filter's time range starts before the retained history. The history is complete only from this time on.
   * Earlier transactions may be missing from `transactions`, in which case they are not reverted.
   */
  readonly recordsSince?: { readonly ts: number };
  /** The number of deleted entries that were restored. */
  readonly returned: number;
  /** The number of entries that were reset to earlier values. */
  readonly changed: number;
  /** The number of entries that were deleted. */
  readonly deleted: number;
  /** The number of entries that were fully or partly skipped. An entry can be both changed and skipped. */
  readonly skipped: number;
  /** The changes to the first `entriesMax` entries. */
  readonly entries: readonly RecordedChange<A>[];
  /** The skipped entries, limited to the first `entriesMax`. */
  readonly skippedEntries: readonly SkippedEntry[];
  /** If `by` matches no transaction, this lists up to five similar actor names that do have transactions. */
  readonly similarActors?: readonly string[];
}

/** An entry that a revert fully or partly skipped. */
export interface SkippedEntry {
  readonly uuid: Uuid;
  /**
   * Why the entry was skipped:
   *
   * - `changed-since`: someone else has modified the entry since the transaction.
   * - `deleted-since`: someone else has deleted the entry, or it has been purged.
   * - `referenced`: the revert would delete the entry, but another entry refers to it.
   * - `rejected`: the schema or a site's rights do not allow the earlier values, for example because of a unique
   *   constraint.
   * - `not-revertible`: an attribute has a custom merge type, whose values can only grow.
   * - `ambiguous`: disconnected nodes each created an entry with this UUID, and the revert cannot tell them apart.
   * - `unrecorded`: this node lacks the history records that are needed for an exact revert.
   * - `family`: the entry can be deleted or restored only together with its parent, and the parent was skipped.
   */
  readonly reason:
    | "changed-since"
    | "deleted-since"
    | "referenced"
    | "rejected"
    | "not-revertible"
    | "ambiguous"
    | "unrecorded"
    | "family";
  /** The stored names of the skipped attributes. The list is empty if the whole entry was skipped. */
  readonly attributes: readonly string[];
  /** A human-readable explanation. */
  readonly message: string;
}

/** The replica methods that read and use the transaction history. `A` is the type of an entry's attributes. */
export interface HistoryCalls<A = Attributes> {
  /**
   * Turns history on or off for the whole cluster, or changes its settings. Other nodes adopt the settings with their
   * next pull. Turning history off keeps the existing records until they expire.
   *
   * @throws ReplicaError `invalid_argument`, or `read_only` on a site or a read-only node.
   *
   * @example
   * ```ts
   * import { memoryStorage, openReplica } from "concordat";
   *
   * const replica = await openReplica({ storage: memoryStorage() });
   * await replica.setHistory({ enabled: true, excludedKinds: ["reading"] });
   * console.log(replica.status().history?.enabled); // true
   * ```
   */
  setHistory(settings: HistorySettingsChange): Promise<void>;
  /**
   * Returns a page of the transactions recorded on all nodes, newest first. History records have the same retention
   * period as tombstones. A site stores only the records of transactions that sites made in its areas.
   *
   * @throws ReplicaError `invalid_argument`, or `transaction_not_found` for an unknown ID in `transactions`.
   *
   * @example
   * ```ts
   * import { memoryStorage, openReplica } from "concordat";
   *
   * const replica = await openReplica({ storage: memoryStorage(), history: true });
   * const tea = await replica.create({ name: "Tea", price: 480 });
   * await replica.transact((tx) => tx.modify(tea, { price: 0 }), { by: "ann" });
   *
   * const { transactions } = await replica.history({ entry: tea, limit: 1 });
   * for (const { by, entries } of transactions) console.log(by, entries[0]?.before, entries[0]?.after);
   * // app ann { price: 480 } { price: 0 }
   * ```
   */
  history(options?: HistoryOptions): Promise<HistoryPage<A>>;
  /**
   * Yields each local or replicated transaction once, in the order in which the transactions reach this node. If some
   * may be missing, it yields a gap. The iteration ends when `signal` aborts or the replica closes.
   *
   * @example
   * ```ts
   * import { memoryStorage, openReplica } from "concordat";
   *
   * const replica = await openReplica({ storage: memoryStorage(), history: true });
   * for await (const event of replica.followHistory({ signal: AbortSignal.timeout(1_000) })) {
   *   if (event.kind === "gap") console.log("Transactions may be missing.");
   *   else console.log(`${event.by} deleted ${event.summary.deleted} entries`);
   * }
   * ```
   */
  followHistory(options?: FollowHistoryOptions): HistoryFeed<A>;
  /**
   * Returns a page of the entries that recorded transactions have deleted, with their last values.
   *
   * @example
   * ```ts
   * import { memoryStorage, openReplica } from "concordat";
   *
   * const replica = await openReplica({ storage: memoryStorage(), history: true });
   * await replica.delete(await replica.create({ name: "Tea" }));
   *
   * const { entries } = await replica.deletedEntries();
   * console.log(entries[0]?.attributes.name, entries[0]?.deletion.by); // Tea app
   * ```
   */
  deletedEntries(options?: DeletedEntriesOptions): Promise<DeletedEntriesPage<A>>;
  /**
   * Undoes the transactions that match `filter`, on every node. Later changes by others are preserved, and the affected
   * entries are listed in the outcome. The filter must have at least one condition.
   *
   * A revert writes in steps of 500 entries. Rerunning an interrupted revert completes it, and rerunning a completed
   * revert writes nothing. A revert takes effect only once, even if several nodes run it. To undo a revert, pass its ID
   * in `transactions`. No other filter condition matches a revert.
   *
   * @throws ReplicaError `invalid_argument`, `transaction_not_found`, `history_off` or `read_only`.
   *
   * @example
   * ```ts
   * import { memoryStorage, openReplica } from "concordat";
   *
   * const replica = await openReplica({ storage: memoryStorage(), history: true });
   * const tea = await replica.create({ name: "Tea", price: 480 });
   * await replica.transact((tx) => tx.modify(tea, { price: 0 }), { by: "price-job" });
   *
   * const plan = await replica.revert({ by: "app price-job" }, { dryRun: true });
   * console.log(plan.changed); // 1
   * await replica.revert({ by: "app price-job" });
   * console.log((await replica.get(tea))?.attributes.price); // 480
   * ```
   */
  revert(filter: HistoryFilter, options?: RevertOptions): Promise<RevertOutcome<A>>;
}
