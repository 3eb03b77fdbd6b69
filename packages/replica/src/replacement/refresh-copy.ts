import {
  type EntryState,
  newestChangesByServer,
  type Ruv,
  type ServerUuid,
  UUID_BYTES,
  type Uuid,
  uuidToBytes,
} from "@concordat/crdt";
import {
  type Chunk,
  type Cursor,
  ENTRY_UUID_OFFSET,
  type EntryLimits,
  mergedEntryBytesMax,
  type PackedRecords,
  ProtocolError,
  type ProtocolLimits,
  refuseFalsePlace,
  type ValidatedEntry,
  validateEntries,
} from "@concordat/protocol";
import { compareKeys, type Operation } from "@concordat/storage";
import type { BulkRows } from "../content/schema/bulk-rows.js";
import type { SchemaInForce } from "../content/schema/schema-in-force.js";
import { type TooLargeEntry, WriteBatch } from "../content/write/write-batch.js";
import { CommitBuilder } from "../database/commit-builder.js";
import type { Database } from "../database/database.js";
import { ROWS_DESCRIPTION } from "../database/meta.js";
import { stateOfRecord } from "../database/stored-state.js";
import { joinedParts, mergeStates } from "../replication/consumer/apply-entries.js";
import { ReceivedEntry } from "../replication/consumer/step-group.js";
import type { PauseForReaders } from "../runtime/pause-for-readers.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { purgeOperations } from "../schema/view/derived-rows.js";
import type { StagingDatabases } from "./staging-databases.js";

export interface RefreshCopyContext {
  readonly limits: Pick<ProtocolLimits, "entryBytesMax">;
  readonly staging: Pick<StagingDatabases, "adopt" | "reopen">;
  readonly schema: Pick<SchemaInForce, "rowsOfCopy">;
}

/** What an earlier attempt has left. */
export interface UnfinishedCopy {
  /** The greatest stored uuid. It may lie beyond the cursor, from which the supplier goes on. */
  readonly lastUuid: Uuid | undefined;
}

export interface FinishedCopy {
  readonly rows: Ruv;
  readonly cursor: Cursor;
}

/**
 * Stores a supplier's records without decoding them, since the new database adopts the supplier's server table. They
 * come ordered by uuid, so that the store only appends. What comes again is merged: entries that have changed since an
 * interruption, and the parts of a large one. Model, section 6.
 */
export class RefreshCopy {
  #database: Database;
  /** Written since the database was opened. */
  #bytes = 0;
  /** The greatest stored uuid. */
  #last: Uint8Array;
  /** Whether a record has changes beyond the supplier's claims. Assumed for a continued copy. */
  #hasEarly: boolean;
  /** Collects operations while another commit runs. */
  #next: CommitBuilder | undefined;
  #chunks = 0;
  #committing: Promise<void> | undefined;
  /** `undefined` if the schema's rows have to be built from the whole copy. */
  #index: BulkRows | undefined;

  constructor(
    private readonly context: RefreshCopyContext,
    first: CommitBuilder,
    unfinished: UnfinishedCopy | undefined,
  ) {
    this.#database = first.database;
    this.#next = first;
    this.#hasEarly = unfinished !== undefined;
    this.#index = unfinished === undefined ? context.schema.rowsOfCopy() : undefined;
    this.#last = unfinished?.lastUuid ? uuidToBytes(unfinished.lastUuid) : new Uint8Array(0);
  }

  get database(): Database {
    return this.#database;
  }

  /**
   * Resolves while the chunk is being committed, so that the next ones can be received; they share the next commit.
   * Durable once `settled` resolves.
   *
   * @throws ProtocolError, with nothing of the chunk stored; StorageError of an earlier commit.
   */
  async write(
    { records, cursor }: Chunk,
    servers: readonly ServerUuid[],
    limits: EntryLimits,
    pause: PauseForReaders,
  ): Promise<void> {
    const headers: ValidatedEntry[] = [];
    while (headers.length < records.length) {
      if (headers.length > 0) await pause.take();
      const some = records.slice(headers.length, headers.length + REPLICA_LIMITS.entriesCheckedTogether);
      const validated = validateEntries(some, servers, limits);
      headers.push(...validated);
      this.#index?.addRecords(this.#database, some, validated);
    }
    this.#hasEarly ||= headers.some(({ isEarly }) => isEarly);
    if (!this.#isBeyondStored(records)) return this.#merge(records, cursor, servers);
    if (this.#chunks >= chunksMax(pause)) await this.#committing;
    if (this.#bytes >= REPLICA_LIMITS.copiedBytesOpenMax) await this.#reopen();
    const derived = this.#derivedOf(records, headers);
    // No await and no error from here on: a commit that ends takes whatever is staged.
    this.#next ??= new CommitBuilder(this.#database);
    for (const [index, { kind, newestMicros, isEarly }] of headers.entries()) {
      const record = records.at(index);
      this.#next.copyEntry({ kind, record });
      this.#next.raiseClock(newestMicros);
      if (isEarly)
        for (const [server, ts] of newestChangesByServer(this.#decoded(record))) this.#next.noteUncovered(server, ts);
    }
    this.#bytes += records.bytes.length;
    this.#next.addOperations(derived);
    this.#next.setCursor(cursor);
    this.#chunks += 1;
    if (this.#committing === undefined) this.#commitNext();
    await this.#index?.makeRoom(this.#database.store);
  }

  /** Call it after the last `write`. Rejects with the reason of `signal`. */
  async finishIndex(signal: AbortSignal): Promise<void> {
    await this.#index?.finishCopy(this.#database.store, signal);
  }

  #isBeyondStored(records: PackedRecords): boolean {
    let isBeyond = true;
    for (const record of records) {
      const uuid = record.subarray(ENTRY_UUID_OFFSET, ENTRY_UUID_OFFSET + UUID_BYTES);
      if (compareKeys(uuid, this.#last) > 0) this.#last = uuid;
      else isBeyond = false;
    }
    // Copy the uuid: a view would keep the frame of the records.
    this.#last = this.#last.slice();
    return isBeyond;
  }

  async #merge(records: PackedRecords, cursor: Cursor, servers: readonly ServerUuid[]): Promise<void> {
    await this.settled();
    await this.#index?.settled();
    this.#index = undefined;
    const batch = new WriteBatch(this.#database, mergedEntryBytesMax(this.context.limits));
    const states = joinedParts(Array.from(records, (record) => new ReceivedEntry(record, servers, 0)));
    for (const state of states) {
      refuseFalsePlace(state);
      for (const [server, ts] of newestChangesByServer(state)) batch.builder.noteUncovered(server, ts);
    }
    await mergeStates(batch, states);
    if (batch.tooLarge) throw tooLarge(batch.tooLarge);
    // The rows that follow from entries are made anew once the copy is complete.
    batch.builder.addOperations([ROWS_DESCRIPTION.write(undefined)]);
    batch.builder.setCursor(cursor);
    await batch.commit();
    // A creation may stand under its other uuid now, where a record that is still to come must not replace it.
    for (const { uuid } of states.flatMap((one) => batch.creationsOf(one.conflictOf ?? one.uuid)))
      if (compareKeys(uuidToBytes(uuid), this.#last) > 0) this.#last = uuidToBytes(uuid);
  }

  /** Rejects with the first error. */
  async settled(): Promise<void> {
    while (this.#committing) await this.#committing;
  }

  async #reopen(): Promise<void> {
    await this.settled();
    await this.#index?.settled();
    this.#database = await this.context.staging.reopen(this.#database);
    this.#bytes = 0;
  }

  #commitNext(): void {
    const next = this.#next;
    this.#next = undefined;
    this.#chunks = 0;
    this.#committing = next?.commit().then(() => this.#commitNext());
    this.#committing?.catch(() => undefined);
  }

  /** The last commit claims the version vector. From then on the replica serves the copy. */
  async finish({ rows, cursor }: FinishedCopy, identity: readonly Operation[]): Promise<void> {
    const { liveEntries, tombstones } = this.#database.state.totals;
    const builder = new CommitBuilder(this.#database);
    for (const [server, row] of rows) {
      builder.setRow(server, row);
      builder.raiseClock(row.seen);
    }
    // An empty copy stays as if it had never been written to, so that it can replace no content.
    if (liveEntries + tombstones > 0) builder.beginFeed();
    if (this.#hasEarly) builder.setUnclaimed(new Set([cursor.server]));
    builder.setCursor(cursor);
    await builder.commit(identity);
    await this.context.staging.adopt(this.#database);
  }

  /** @throws ProtocolError */
  #derivedOf(records: PackedRecords, headers: readonly ValidatedEntry[]): readonly Operation[] {
    const operations: Operation[] = [];
    for (const [index, { isPlain }] of headers.entries()) {
      if (isPlain) continue;
      const state = this.#decoded(records.at(index));
      refuseFalsePlace(state);
      operations.push(...purgeOperations(state.uuid, undefined, state));
    }
    return operations;
  }

  #decoded(record: Uint8Array): EntryState {
    return stateOfRecord(this.#database, record);
  }
}

const chunksMax = ({ isRead }: PauseForReaders): number =>
  isRead ? REPLICA_LIMITS.chunksCopiedWhileReadMax : REPLICA_LIMITS.chunksCopiedMax;

const tooLarge = ({ uuid, bytes }: TooLargeEntry): ProtocolError =>
  new ProtocolError("shape", `the partner sent entry ${uuid} with ${bytes} bytes, more than a node holds`, {
    blame: "peer",
  });
