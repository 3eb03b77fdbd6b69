import { keySuccessor, StorageError, type StoreIntegrity } from "@concordat/storage";
import type { Transaction } from "lmdb";
import { type CheckedPart, checkPages } from "./check-pages.js";
import type { CheckSchedule } from "./check-schedule.js";
import type { CheckedRows } from "./checked-rows.js";
import { Memtable } from "./memtable.js";
import type { OpenFiles } from "./open-files.js";
import { isLayoutKnown } from "./page-layout.js";
import { EMPTY } from "./row-bytes.js";
import { visitRows } from "./row-reader.js";
import { yieldIfBusy } from "./thread-share.js";

const SCAN_LIMITS = { rowsMax: 1_024, bytesMax: 1 << 20 };

/** Checks an open LMDB file, on request and in the background. */
export class LmdbIntegrity implements StoreIntegrity {
  readonly damaged: Promise<StorageError>;
  readonly filesLost: AbortSignal;
  readonly #running = new Set<Promise<unknown>>();
  #isClosed = false;

  constructor(
    private readonly rows: CheckedRows,
    private readonly file: string,
    private readonly schedule: CheckSchedule,
    private readonly files: OpenFiles,
  ) {
    this.filesLost = files.lost;
    this.damaged = rows.latch.damaged;
    schedule.start((part) => this.#track(part));
  }

  async check(signal?: AbortSignal): Promise<void> {
    await this.#track({ isEnough: () => signal?.aborted === true });
    signal?.throwIfAborted();
  }

  reportDamage(reason: string): StorageError {
    this.schedule.suspect(reason);
    return this.rows.latch.fail(reason);
  }

  /** Aborts the running checks, and waits until they have released their snapshots. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#running);
  }

  #track({ from, isEnough }: CheckedPart): Promise<Uint8Array | undefined> {
    const isEnoughOrFails = (bytes: number): boolean => {
      this.#assertUsable();
      return isEnough?.(bytes) ?? false;
    };
    const check = this.#check({ from, isEnough: isEnoughOrFails }).finally(() => this.#running.delete(check));
    this.#running.add(check);
    return check;
  }

  async #check(part: CheckedPart): Promise<Uint8Array | undefined> {
    this.#assertUsable();
    let transaction: Transaction | undefined;
    try {
      transaction = this.rows.environment.useReadTransaction();
      return await this.#checkPagesOrRows(part, transaction);
    } catch (error) {
      throw this.rows.latch.convert(error, `Cannot check ${this.file}`);
    } finally {
      transaction?.done();
    }
  }

  /** The pages are read by path, which is possible only while the path leads to this database. */
  async #checkPagesOrRows(part: CheckedPart, transaction: Transaction): Promise<Uint8Array | undefined> {
    try {
      if (isLayoutKnown() && this.files.check()) return (await checkPages(this.file, part)).nextKey;
    } catch (error) {
      if (this.files.check()) throw error;
    }
    return this.#scan(part, transaction);
  }

  /** Reads the rows through LMDB, which checks their order and their checksums. */
  async #scan({ from = EMPTY, isEnough }: CheckedPart, transaction: Transaction): Promise<Uint8Array | undefined> {
    let bytes = 0;
    let next = from;
    do {
      await yieldIfBusy();
      const last = visitRows(this.rows, Memtable.none, { from: next }, SCAN_LIMITS, transaction, (key, value) => {
        bytes += key.length + value.length;
        return true;
      });
      if (last === undefined) return undefined;
      next = keySuccessor(last);
    } while (!isEnough?.(bytes));
    return next;
  }

  #assertUsable(): void {
    if (this.#isClosed) throw new StorageError("store_closed", `The store for ${this.file} is closed. Open it again.`);
    this.rows.latch.assertIntact();
  }
}
