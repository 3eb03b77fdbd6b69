import {
  type Batch,
  BatchBuffer,
  expectRoom,
  type Snapshot,
  StorageError,
  type Store,
  type StoreIntegrity,
  type StoreRoom,
  type StoreSupport,
  type UseValue,
} from "@concordat/storage";
import { checkRows } from "./check-pages.js";
import { readCheckState, withReportedDamage, writeCheckState } from "./check-state.js";
import { adoptConvertedFile, writeConvertedFile } from "./converted-file.js";
import { DamageLatch } from "./damage-latch.js";
import { freeBytes } from "./disk-space.js";
import { KEY_BYTES_MAX } from "./environment.js";
import { IdleTimer } from "./idle-timer.js";
import { InitialState } from "./initial-state.js";
import type { LmdbStore } from "./lmdb-store.js";
import { toStorageError } from "./medium-error.js";
import type { OpenFiles } from "./open-files.js";
import { isLayoutKnown } from "./page-layout.js";
import type { ClosedDatabase } from "./salvage-file.js";
import { UnconvertedDatabase } from "./unconverted-database.js";

export interface ConvertingStoreOptions extends ClosedDatabase {
  readonly files: OpenFiles;
  /** Makes earlier versions reject the directory. It runs before the database is replaced. */
  readonly excludeOlderVersions: () => Promise<void>;
  /** Opens the database once it has been replaced. */
  readonly openConverted: () => Promise<LmdbStore>;
  readonly onClose: () => void;
}

/** How often the free disk space is read while the conversion waits for it. */
const RETRY_MS = 1_000;

/** A quota shows only when a copy fails. The pause before the next copy then doubles, up to this limit. */
const PAUSE_MS_MAX = 600_000;

/**
 * The store of a database that version 1.5 or earlier has written. The first commit copies the database into a new
 * file, because lmdb 2.9 would abort the process when it met the free list of lmdb 3. Until then, the store reads the
 * old files and changes nothing. Without disk space for the copy, commits reject with `store_full`.
 */
export class ConvertingStore implements Store {
  readonly supports: StoreSupport = { durable: true, keyBytesMax: KEY_BYTES_MAX };
  readonly integrity: StoreIntegrity;
  readonly #initial: InitialState;
  readonly #losing = new AbortController();
  readonly #retry = new IdleTimer(RETRY_MS, () => {
    this.#failedCopy = undefined;
    this.#convertOnce().catch(() => undefined);
  });
  #conversion: Promise<LmdbStore> | undefined;
  #converted: LmdbStore | undefined;
  /** Set during the pause after a copy that has run out of space. */
  #failedCopy: StorageError | undefined;
  #pauseMs = RETRY_MS;
  #waitingCommits = 0;
  #isReplaced = false;
  #closing: Promise<void> | undefined;

  private constructor(
    private readonly options: ConvertingStoreOptions,
    private readonly original: UnconvertedDatabase,
    private readonly latch: DamageLatch,
  ) {
    this.#initial = new InitialState(original.snapshot);
    options.files.add(options.file);
    this.#forwardLoss(options.files);
    this.integrity = {
      damaged: latch.damaged,
      filesLost: this.#losing.signal,
      check: (signal) => this.#check(signal),
      reportDamage: (reason) => this.#reportDamage(reason),
    };
  }

  /** Rejects if the database is damaged, or with the error from LMDB or the file system. */
  static async open(options: ConvertingStoreOptions): Promise<ConvertingStore> {
    // Every opening checks the whole file, so a suspicion need not be recorded.
    const latch = new DamageLatch(options.file, () => undefined);
    return new ConvertingStore(options, await UnconvertedDatabase.open(options, latch), latch);
  }

  get files(): OpenFiles {
    return this.#converted?.files ?? this.options.files;
  }

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    if (this.#converted) return this.#converted.getMany(keys);
    this.#assertUsable();
    const snapshot = this.#initial.snapshot();
    return snapshot.getMany(keys).finally(() => snapshot.close());
  }

  readNow<T>(key: Uint8Array, use: UseValue<T>): T | Promise<T> {
    if (this.#converted) return this.#converted.readNow(key, use);
    return this.getMany([key]).then(([value]) => use(value, value?.length ?? 0));
  }

  async snapshot(): Promise<Snapshot> {
    if (this.#converted) return this.#converted.snapshot();
    this.#assertUsable();
    return this.#initial.snapshot();
  }

  async commit(batch: Batch): Promise<void> {
    this.#assertUsable();
    const copy = batch instanceof BatchBuffer ? batch : new BatchBuffer();
    if (copy !== batch) copy.add(batch.operations);
    if (this.#conversion === undefined && copy.isEmpty) return;
    this.#waitingCommits += 1;
    try {
      // Later commits wait for the same promise, so that none of them overtakes a commit from before the conversion.
      await (await this.#convertOnce()).commit(copy);
    } finally {
      this.#waitingCommits -= 1;
    }
  }

  async room(): Promise<StoreRoom | undefined> {
    if (this.#converted) return this.#converted.room();
    const diskBytes = await freeBytes(this.options.file);
    return Number.isFinite(diskBytes) ? { diskBytes, reusableBytes: 0 } : undefined;
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    await this.#conversion?.catch(() => undefined);
    this.#retry.cancel();
    if (this.#converted) return this.#converted.close();
    this.options.files.close();
    if (!this.#isReplaced) await this.original.close();
    this.options.onClose();
  }

  #convertOnce(): Promise<LmdbStore> {
    if (this.#failedCopy) return Promise.reject(this.#failedCopy);
    this.#conversion ??= this.#copy().then(
      () => this.#replace(),
      (error: unknown) => {
        const failure = toStorageError(error, `Cannot convert ${this.options.file}`);
        this.#conversion = undefined;
        if (failure.code === "store_full") this.#retry.restart(this.#failedCopy ? this.#pauseMs : RETRY_MS);
        throw failure;
      },
    );
    return this.#conversion;
  }

  /** Writes the new file. After a failure, the directory is as it was. */
  async #copy(): Promise<void> {
    const { excludeOlderVersions, file, files, log } = this.options;
    const { copyBytesMax } = this.original;
    const job = `converting ${file} from an earlier version, which must precede the first write,`;
    files.assertInPlace();
    await expectRoom(this, copyBytesMax, job);
    try {
      await writeConvertedFile(log, async (target) => {
        await this.original.copyTo(target, () => {
          // Closing waits for commits, but aborts a conversion that only the timer has started.
          if (this.#waitingCommits === 0) this.#assertUsable();
        });
        this.latch.assertIntact();
        files.assertInPlace();
        await excludeOlderVersions();
      });
    } catch (cause) {
      if (toStorageError(cause, "").code !== "store_full") throw cause;
      const message = `Not enough disk space: ${job} needs up to ${Math.ceil(copyBytesMax / 2 ** 20) + 1} MiB. Free up disk space, or raise the quota, and try again.`;
      this.#failedCopy = new StorageError("store_full", message, { cause });
      this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS_MAX);
      throw this.#failedCopy;
    }
  }

  /** Puts the new file in place. Reads wait meanwhile, because Windows cannot replace a file that is open. */
  async #replace(): Promise<LmdbStore> {
    const { file, files, log, openConverted } = this.options;
    this.#isReplaced = true;
    let store: LmdbStore | undefined;
    await this.#initial.move(async () => {
      try {
        files.close();
        await this.original.close();
        await adoptConvertedFile(log);
        store = await openConverted();
        return await store.snapshot();
      } catch (cause) {
        await store?.close();
        const { code, message } = toStorageError(cause, `Cannot finish the conversion of ${file}`);
        throw new StorageError(code === "store_full" ? "store_io" : code, message, { cause, isFinal: true });
      }
    });
    const converted = store as LmdbStore;
    this.#converted = converted;
    this.#initial.release();
    this.#forwardLoss(converted.files);
    void converted.integrity.damaged.then((error) => this.latch.convert(error, ""));
    return converted;
  }

  async #check(signal?: AbortSignal): Promise<void> {
    if (this.#isReplaced) return (await this.#convertOnce()).integrity.check(signal);
    const { file, files, hasChecksums } = this.options;
    const expectOriginal = (): void => {
      this.#assertUsable();
      signal?.throwIfAborted();
      if (this.#isReplaced) throw new Error("The file is being replaced.");
    };
    try {
      expectOriginal();
      if (isLayoutKnown() && files.check()) await checkRows(file, hasChecksums, expectOriginal);
    } catch (error) {
      signal?.throwIfAborted();
      if (this.#isReplaced) return this.#check(signal);
      throw this.latch.convert(error, `Cannot check ${file}`);
    }
  }

  #reportDamage(reason: string): StorageError {
    if (this.#converted) return this.#converted.integrity.reportDamage(reason);
    const { files, log } = this.options;
    if (files.check()) writeCheckState(log, withReportedDamage(readCheckState(log), reason));
    return this.latch.fail(reason);
  }

  #forwardLoss({ lost }: OpenFiles): void {
    lost.addEventListener("abort", () => this.#losing.abort(lost.reason));
  }

  #assertUsable(): void {
    if (this.#closing !== undefined)
      throw new StorageError("store_closed", `The store for ${this.options.file} is closed. Open it again.`);
    this.latch.assertIntact();
  }
}
