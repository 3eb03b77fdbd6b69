import type { EntryState } from "@concordat/crdt";
import type { PackedRecords, ValidatedEntry } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import type { RowRules } from "../../database/constraint-index.js";
import type { Database } from "../../database/database.js";
import { stateOfRecord } from "../../database/stored-state.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { allRowsOf, conflictRowsOf } from "../../schema/view/derived-rows.js";
import { PlainRows } from "./plain-rows.js";
import { RowRun, RunWriter } from "./row-run.js";
import { appliedOperations } from "./view-schema.js";

/** Makes the rows of many entries, in sorted runs: each touches few pages of the store. */
export class BulkRows {
  #run = new RowRun();
  #runBytesMax: number = REPLICA_LIMITS.indexRunBytesMin;
  #committing = Promise.resolve();
  readonly #plain: PlainRows | undefined;
  readonly #writer = new RunWriter();
  /** Whether a uuid may have several creations, whose rows follow from what readers see of them together. */
  #hasLater = false;

  constructor(private readonly index: RowRules) {
    this.#plain = PlainRows.of(index);
  }

  /** Records of entries that come after all earlier ones, with what their validation found. */
  addRecords(database: Database, records: PackedRecords, validated: readonly ValidatedEntry[]): void {
    const { named } = this.index.constraints;
    const { servers } = database.table;
    for (let at = 0; at < records.length; at += 1) {
      if (validated[at]?.isPlain && this.#plain?.add(this.#run, records, at, servers)) continue;
      this.add(stateOfRecord(database, records.at(at), named));
    }
  }

  /** The state may lack attributes without rules. */
  add(state: EntryState): void {
    this.#hasLater ||= state.conflictOf !== undefined;
    if (state.conflictOf !== undefined) return;
    const rows = [...allRowsOf(state, this.index), ...conflictRowsOf(state, this.index.constraints.merges)];
    for (const { key, value } of rows) this.#run.add(key, value);
  }

  /** Call it after additions. Resolves during a commit, unless the one before still runs. */
  async makeRoom(store: Store): Promise<void> {
    if (this.#run.byteLength < this.#runBytesMax) return;
    // As much as all before it: each run rewrites the pages of those, and the last one delays the end.
    this.#runBytesMax = Math.min(2 * this.#runBytesMax, REPLICA_LIMITS.indexRunBytesMax);
    await this.#commitRun(store);
  }

  async settled(): Promise<void> {
    await this.#committing;
  }

  /** Marks the rows of a copy as complete, if they are. Rejects with the reason of `signal`. */
  async finishCopy(store: Store, signal: AbortSignal): Promise<void> {
    await this.finish(store, this.#hasLater ? [] : appliedOperations(this.index.constraints), signal);
    signal.throwIfAborted();
  }

  /** @param last operations for the final commit. */
  async finish(store: Store, last: readonly Operation[], signal: AbortSignal | undefined): Promise<void> {
    await this.#commitRun(store, last, signal);
    await this.#committing;
  }

  /** Resolves once it has begun. */
  async #commitRun(store: Store, last?: readonly Operation[], signal?: AbortSignal): Promise<void> {
    await this.#committing;
    this.#committing = this.#writer.commit(store, this.#run, last, signal);
    this.#run = new RowRun();
    this.#committing.catch(() => undefined);
  }
}
