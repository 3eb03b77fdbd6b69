import {
  type Batch,
  type Snapshot,
  StorageError,
  type Store,
  type StoreRoom,
  type StoreSupport,
  type UseValue,
} from "@concordat/storage";
import { CommitQueue } from "./commit-queue.js";
import { freeBytes } from "./disk-space.js";
import { type Environment, freePageBytes, KEY_BYTES_MAX, lastTransactionOf, openEnvironment } from "./environment.js";
import { LmdbSnapshot } from "./lmdb-snapshot.js";
import { toStorageError } from "./medium-error.js";
import { packBatch } from "./packed-batch.js";
import { readMany, readNow } from "./row-reader.js";
import { yieldIfBusy } from "./thread-share.js";
import { WriteAheadLog } from "./write-ahead-log.js";

export interface LmdbStoreOptions {
  /** The path of the LMDB file, which is created if it is missing. */
  readonly file: string;
  /** The path prefix of the log files, which may contain commits that are not in the LMDB file yet. */
  readonly log: string;
  /** The limit on the database's live pages. See `Capacity`. */
  readonly bytesMax: number;
  /** Returns `false` while a refresh or restore is filling the database. */
  readonly isCurrent: () => boolean;
  readonly onClose: () => void;
}

/**
 * A `Store` backed by an LMDB file and its log. Reads run on the calling thread, and commits are written on other
 * threads.
 */
export class LmdbStore implements Store {
  readonly supports: StoreSupport = { durable: true, keyBytesMax: KEY_BYTES_MAX };
  readonly #snapshots = new Set<Snapshot>();
  #closing: Promise<void> | undefined;

  private constructor(
    private readonly environment: Environment,
    private readonly file: string,
    private readonly commits: CommitQueue,
    private readonly onClose: () => void,
  ) {}

  /** Opens the file and replays its log. Rejects with the error from LMDB or the file system. */
  static async open({ file, log, bytesMax, isCurrent, onClose }: LmdbStoreOptions): Promise<LmdbStore> {
    const environment = await openEnvironment(file);
    try {
      const opened = await WriteAheadLog.open(log, lastTransactionOf(environment));
      const commits = new CommitQueue({ ...opened, environment, file, bytesMax, isCurrent });
      return new LmdbStore(environment, file, commits, onClose);
    } catch (error) {
      await environment.close();
      throw error;
    }
  }

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    this.#assertOpen();
    const values = readMany(this.environment, this.commits.memtable, keys, {});
    const turn = yieldIfBusy();
    if (turn) await turn;
    return values;
  }

  readNow<T>(key: Uint8Array, use: UseValue<T>): T | Promise<T> {
    this.#assertOpen();
    const used = readNow(this.environment, this.commits.memtable, key, use);
    const turn = yieldIfBusy();
    return turn ? turn.then(() => used) : used;
  }

  async snapshot(): Promise<Snapshot> {
    this.#assertOpen();
    try {
      const transaction = this.environment.useReadTransaction();
      const snapshot: LmdbSnapshot = new LmdbSnapshot(this.environment, transaction, this.commits.memtable, () =>
        this.#snapshots.delete(snapshot),
      );
      this.#snapshots.add(snapshot);
      return snapshot;
    } catch (error) {
      throw toStorageError(error, `Cannot take a snapshot of ${this.file}`);
    }
  }

  async commit(batch: Batch): Promise<void> {
    this.#assertOpen();
    return this.commits.commit(packBatch(batch));
  }

  async room(): Promise<StoreRoom | undefined> {
    this.#assertOpen();
    const diskBytes = await freeBytes(this.file);
    return Number.isFinite(diskBytes) ? { diskBytes, reusableBytes: freePageBytes(this.environment) } : undefined;
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    await this.commits.close();
    for (const snapshot of this.#snapshots) await snapshot.close();
    await this.environment.close();
    this.onClose();
  }

  #assertOpen(): void {
    if (this.#closing !== undefined)
      throw new StorageError("store_closed", `The store for ${this.file} is closed. Open it again.`);
  }
}
