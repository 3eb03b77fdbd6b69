import type { ChangeId, DomainUuid, Ruv, ServerUuid, Uuid } from "@concordat/crdt";
import type { Channel } from "@concordat/protocol";
import type { ReplicaNetwork } from "./certificate-exchange.js";
import type { CompareOptions, ComparisonOutcome } from "./comparison.js";
import type { Conflict, ConflictPage, ConflictResolution, ConflictsOptions } from "./conflict.js";
import type { AnyChanges, Attributes, Entry, GivenAttributes, Lookup } from "./entry.js";
import type { LiveChanges } from "./live-settings.js";
import type {
  BackupOptions,
  CompactOptions,
  CompactOutcome,
  PurgeOutcome,
  VerifyOptions,
  VerifyReport,
} from "./maintenance.js";
import type { PartnerOptions } from "./partner.js";
import type { PullOutcome } from "./pull-outcome.js";
import type { LiveResult, QueryOptions, QueryPage, QueryPlan } from "./query.js";
import type {
  ChangeFeed,
  ChangesOptions,
  ContentDigest,
  EntryPage,
  FindOptions,
  ListOptions,
  WaitOptions,
  WaitOutcome,
} from "./reading.js";
import type { RefreshOptions, RefreshOutcome, RestoreOptions, RestoreOutcome } from "./replacement.js";
import type { ReplicaStatus } from "./replica-status.js";
import type { Schema } from "./schema.js";
import type { Committed, CreateOptions, ModifyOptions, Transaction, WriteOptions } from "./transaction.js";
import type { SentOutcome, UnsentWrites, WaitUntilSentOptions } from "./unsent-writes.js";

/**
 * A replica of a database, from `openReplica`. Its type parameters follow from the schema: `ReplicaOf<typeof
 * attributes>`.
 */
export interface Replica<
  A = Attributes,
  N = GivenAttributes,
  C = AnyChanges,
  F = FindOptions,
  Q extends { readonly where?: unknown } = QueryOptions,
> {
  readonly domainUuid: DomainUuid;
  /** This incarnation; a refresh changes it. */
  readonly serverUuid: ServerUuid;
  /** The schema in force, from `openReplica` or `setSchema`. */
  readonly schema: Schema;

  /** Durable when it resolves. Errors as `Transaction.create`. */
  create(attributes: N, options?: CreateOptions): Promise<Uuid>;
  modify(uuid: Uuid, changes: C, options?: ModifyOptions): Promise<void>;
  delete(uuid: Uuid, options?: WriteOptions): Promise<void>;

  /**
   * Runs `work` as one atomic transaction with one change id. Durable when it resolves; undone if `work` throws.
   * Transactions run one after the other, so `work` should await only the transaction.
   */
  transact<T>(work: (transaction: Transaction<A, N, C, Q>) => T | Promise<T>): Promise<Committed<T>>;

  /**
   * Makes a change without an entry, even with `readOnly`. A node that has it has everything that was written here
   * before. Durable when it resolves.
   */
  announce(): Promise<ChangeId>;

  get(uuid: Uuid): Promise<Entry<A> | undefined>;
  /** Distinguishes deleted entries from unknown ones. */
  lookup(uuid: Uuid): Promise<Lookup<A>>;
  /** In the order of `uuids`, with `undefined` for absent and deleted entries. One read for all. */
  getMany(uuids: readonly Uuid[]): Promise<(Entry<A> | undefined)[]>;
  /** Live entries, sorted by uuid. */
  list(options?: ListOptions<A>): Promise<EntryPage<A>>;
  /**
   * Live entries that show `value` in an indexed attribute, sorted by uuid. An array is found by each element, numbers
   * by value, and hidden values not at all. O(entries found).
   *
   * Throws `not_indexed`, and `invalid_change` for a value that no attribute can hold (null, half of a surrogate pair,
   * …).
   */
  find(options: F): Promise<EntryPage<A>>;
  /**
   * Entries that satisfy conditions, sorted. Needs an index: `ordered` for ranges and sorting, `index` for equality.
   * Throws `not_indexed`, `invalid_argument`.
   */
  query(options?: Q): Promise<QueryPage<A>>;
  /** The number of matching entries. Reads none if an index has the answer. Throws as `query`. */
  count(where?: Q["where"]): Promise<number>;
  /** The plan by which `query` would run now. Throws as `query`. */
  explain(options?: Q): Promise<QueryPlan>;
  /**
   * The result of `query`, without a default limit, and then its changes. A slow reader gets several changes at once.
   * Ends when `signal` aborts or the replica closes. Throws as `query`.
   */
  live(options?: Q, signal?: AbortSignal): AsyncIterable<LiveResult<A>>;
  /**
   * All live entries of one moment, sorted by uuid, in bounded memory. Throws `read_expired` after a break of ten
   * minutes, since the store keeps all overwritten rows meanwhile.
   */
  entries(): AsyncIterable<Entry<A>>;

  /**
   * Entries that change here, by local writes or replication, each in its newest state: several changes before a read
   * come as one. Starts now, or at `after`. Ends when `signal` aborts or the replica closes.
   */
  changes(options?: ChangesOptions): ChangeFeed<A>;

  /** Unsettled conflicts of merges and of the schema; equal on nodes with equal state and schema. */
  conflicts(options?: ConflictsOptions): Promise<ConflictPage>;
  conflict(id: string): Promise<Conflict | undefined>;
  /**
   * Settles a conflict, or all of one cause, by a transaction. Resolves to the entry that holds what was kept, or
   * `undefined` for a deletion, and for several conflicts. Throws `conflict_not_found`, `invalid_change`.
   */
  resolveConflict(id: string, resolution: ConflictResolution): Promise<Committed<Uuid | undefined>>;

  /**
   * The number and SHA-256 of all merged states, tombstones included; equal exactly if two replicas have equal content.
   * O(entries).
   */
  digest(): Promise<ContentDigest>;
  /**
   * Finds the entries that differ from a partner's, over a connection of its own. O(entries) of reading on both sides,
   * and a few KiB on the wire for each difference. Writes continue, so entries are compared at different moments.
   * Throws `unknown_partner`, and a `ProtocolError` like a pull.
   */
  compareWith(origin: string, options?: CompareOptions): Promise<ComparisonOutcome>;
  /** Checks every invariant of the stored database. O(entries). */
  verify(options?: VerifyOptions): Promise<VerifyReport>;
  ruv(): Ruv;
  /**
   * What this replica has seen, as an opaque text. Pass it to `waitFor` of another replica, to read there what was
   * written here.
   */
  token(): string;
  /**
   * Waits until this replica has everything that `token` covers, until the timeout (default 10,000 ms; 0 only checks),
   * or until the signal aborts. Throws `invalid_token`, and `closed` if the replica closes first.
   */
  waitFor(token: string, options?: WaitOptions): Promise<WaitOutcome>;
  /**
   * Counts the entries with local writes that no full node has acknowledged. The answer is also correct after a restart
   * while offline. After a crash it may include the last writes that were in fact sent.
   *
   * @example
   * ```ts
   * import { lmdbStorage, openReplica } from "concordat";
   *
   * const replica = await openReplica({ storage: lmdbStorage("./data") });
   * const { entries } = await replica.unsent();
   * console.log(entries === 0 ? "Everything has been sent." : `${entries} entries are only on this device.`);
   * ```
   */
  unsent(): Promise<UnsentWrites>;
  /**
   * Waits until a full node has stored this node's writes on its disk. The default timeout is 10,000 ms, and a timeout
   * of 0 only checks. Throws `invalid_token`, or `closed` if the replica closes first.
   *
   * @example
   * ```ts
   * import { lmdbStorage, openReplica } from "concordat";
   *
   * const replica = await openReplica({ storage: lmdbStorage("./data") });
   * await replica.create({ order: 1001 });
   * const { kind } = await replica.waitUntilSent({ token: replica.token(), timeoutMs: 2_000 });
   * if (kind === "timeout") console.log("The order is saved, and will be sent later.");
   * ```
   */
  waitUntilSent(options?: WaitUntilSentOptions): Promise<SentOutcome>;
  status(): ReplicaStatus;

  /** Replaces all partners. Keeps the links of unchanged option objects. */
  setPartners(partners: readonly PartnerOptions[]): void;
  /** Adds a partner to the others. Returns a function that removes it. */
  addPartner(partner: PartnerOptions): () => void;
  /**
   * Stops replication with the partner in both directions until `resumePartner`, also after a restart. Resolves when it
   * has stopped. Throws `unknown_partner`.
   */
  pausePartner(origin: string): Promise<void>;
  /** Does nothing for a partner that is not paused. Throws `unknown_partner`. */
  resumePartner(origin: string): Promise<void>;
  /**
   * Makes both sides send a new hello: replaces this node's connection to the partner, or ends the partner's if there
   * is none.
   */
  reconnectPartner(origin: string, options?: ReconnectOptions): void;
  /** Changes settings at run time; those that are left out stay. Running waits follow the new ones. */
  adjust(changes: LiveChanges): void;
  /**
   * Replaces the schema. Resolves once it applies to existing entries, in O(entries) if constraints or merge kinds
   * change; writes wait meanwhile. Throws `invalid_schema`, with nothing changed, also if existing values do not suit a
   * new merge kind. Rejects with a `StorageError` if the storage fails; the work is retried, and `find` throws
   * `not_indexed` until it succeeds.
   */
  setSchema(schema: Schema): Promise<void>;
  /** Uses `network` to exchange certificates, instead of any earlier one, and closes it with the replica. */
  attach(network: ReplicaNetwork): void;
  /** Supplies the partner on `channel` until that ends. Never rejects. */
  accept(channel: Channel): Promise<void>;
  /**
   * Pulls once over `channel`, and closes it; for programs with their own schedule or transport. Rejects like a link's
   * pull, with a `ProtocolError`; what was applied stays, and the next pull continues.
   */
  pullFrom(channel: Channel, options?: PullOptions): Promise<PullOutcome>;
  /** Pulls from all partners at once. */
  pullNow(): void;

  /**
   * Replaces the content by a partner's. Reads and writes continue on the old content until an atomic swap. Rejects
   * with a `ProtocolError`, a `StorageError`, `unknown_partner` or `partner_paused`, with nothing changed; the next
   * attempt continues where this one stopped.
   */
  refresh(options?: RefreshOptions): Promise<RefreshOutcome>;

  /**
   * A consistent backup of the moment when its first bytes are read, in bounded memory, while writes continue:
   * `docs/internals/design/refresh-and-backup.md`. Incomplete if the reader stops early. Throws `read_expired` like `entries`.
   */
  backup(options?: BackupOptions): AsyncIterable<Uint8Array>;

  /**
   * Replaces the content by a backup's, under a new server uuid; partners supply what is newer. Reads and writes
   * continue on the old content until an atomic swap, after the whole backup was checked. The old database is kept
   * until the next refresh or restore. Rejects with `backup_damaged`, `backup_unsupported`, a `StorageError`, or the
   * reason of `signal`, with nothing changed.
   */
  restore(options: RestoreOptions): Promise<RestoreOutcome>;

  /**
   * Takes a new server uuid, and resolves to it. For a database that was restored by other means, before its first
   * write: partners then supply what is newer than the backup.
   */
  renewServerUuid(): Promise<ServerUuid>;

  /**
   * Purges deletions and removal marks older than `changelogMaxAgeMs`, as the replica does about every hour. Other
   * writers run between its steps.
   */
  purge(): Promise<PurgeOutcome>;

  /**
   * Writes the database anew and removes all others of the storage: this frees their space, and erases what was deleted
   * and purged, of which a store keeps the text. Reads and writes continue until an atomic swap; an export or a backup
   * that still reads the old database then ends with an error. Rejects with a `StorageError` or the reason of `signal`,
   * with nothing changed.
   */
  compact(options?: CompactOptions): Promise<CompactOutcome>;

  /** Ends links and connections, waits for the running transaction, closes the storage. */
  close(): Promise<void>;
}

export interface ReconnectOptions {
  /** Also end connections that the partner has opened. */
  readonly both?: boolean | undefined;
}

export interface PullOptions {
  /**
   * Opens a second connection to compare histories, if the partner reveals a fork of this replica's. Defaults to a link
   * with the partner.
   */
  readonly connect?: ((signal: AbortSignal) => Promise<Channel>) | undefined;
}
