import type { EntryState } from "@concordat/crdt";
import type { PackedRecords } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import type { RowRules } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { stateOfRecord } from "../database/stored-state.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { allRowsOf, conflictRowsOf } from "../view/derived-rows.js";
import { RowRun, RunWriter } from "./row-run.js";
import { appliedOperations } from "./view-schema.js";

/**
 * Builds the index rows of many entries. It writes them in sorted runs, so that each commit touches few pages of the
 * store.
 */
export class BulkRows {
  #run = new RowRun();
  #runBytesMax: number = REPLICA_LIMITS.indexRunBytesMin;
  #committing = Promise.resolve();
  readonly #writer = new RunWriter();
  /**
   * Whether any UUID was created more than once. The index rows for such a UUID depend on all of its creations, so this
   * class cannot build them.
   */
  #hasLater = false;

  constructor(private readonly index: RowRules) {}

  /** Adds the rows of validated records. Their UUIDs must be greater than those of all earlier entries. */
  addRecords(database: Database, records: PackedRecords): void {
    const { named } = this.index.constraints;
    for (let at = 0; at < records.length; at += 1) this.add(stateOfRecord(database, records.at(at), named));
  }

  /** Adds the rows of one entry. The state may omit attributes that have no rules. */
  add(state: EntryState): void {
    this.#hasLater ||= state.conflictOf !== undefined;
    if (state.conflictOf !== undefined) return;
    const rows = [...allRowsOf(state, this.index), ...conflictRowsOf(state, this.index.constraints.merges)];
    for (const { key, value } of rows) this.#run.add(key, value);
  }

  /**
   * Starts committing the current run if it is full. Call this method after adding entries. It waits only for the
   * previous commit.
   */
  async flushIfFull(store: Store): Promise<void> {
    if (this.#run.byteLength < this.#runBytesMax) return;
    // Double the run size, because each run rewrites the pages of earlier ones. The size is capped because the build
    // cannot finish until the last run is written.
    this.#runBytesMax = Math.min(2 * this.#runBytesMax, REPLICA_LIMITS.indexRunBytesMax);
    await this.#commitRun(store);
  }

  async settled(): Promise<void> {
    await this.#committing;
  }

  /**
   * Commits the remaining index rows of a database copy, and marks the indexes as complete if no rows are missing.
   * Rejects with the abort reason if `signal` is aborted.
   */
  async finishCopy(store: Store, signal: AbortSignal): Promise<void> {
    await this.finish(store, this.#hasLater ? [] : appliedOperations(this.index.constraints), signal);
    signal.throwIfAborted();
  }

  /** Commits the remaining rows. The operations in `last` are added to the final commit. */
  async finish(store: Store, last: readonly Operation[], signal: AbortSignal | undefined): Promise<void> {
    await this.#commitRun(store, last, signal);
    await this.#committing;
  }

  /** Starts committing the current run, and resolves without waiting for that commit. */
  async #commitRun(store: Store, last?: readonly Operation[], signal?: AbortSignal): Promise<void> {
    await this.#committing;
    this.#committing = this.#writer.commit(store, this.#run, last, signal);
    this.#run = new RowRun();
    this.#committing.catch(() => undefined);
  }
}
