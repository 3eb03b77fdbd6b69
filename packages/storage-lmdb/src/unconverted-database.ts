import { BatchBuffer, keySuccessor, type Snapshot } from "@concordat/storage";
import { checkRows } from "./check-pages.js";
import { readCheckState } from "./check-state.js";
import { CheckedRows } from "./checked-rows.js";
import type { DamageLatch } from "./damage-latch.js";
import {
  type Environment,
  lastTransactionOf,
  livePageBytes,
  openEnvironment,
  openReadOnlyEnvironment,
  rowCountOf,
} from "./environment.js";
import { LmdbSnapshot } from "./lmdb-snapshot.js";
import { damageError } from "./medium-error.js";
import type { Memtable } from "./memtable.js";
import { packBatch } from "./packed-batch.js";
import { isLayoutKnown } from "./page-layout.js";
import { EMPTY } from "./row-bytes.js";
import { CHECKSUM_BYTES } from "./row-checksum.js";
import type { ClosedDatabase } from "./salvage-file.js";
import { TransactionWriter } from "./transaction-writer.js";
import { WriteAheadLog } from "./write-ahead-log.js";

/** The rows that one transaction of a copy writes. Reading them blocks the event loop for some tens of milliseconds. */
const TRANSACTION_LIMITS = { rowsMax: 32_768, bytesMax: 4 << 20 };

/** A database that version 1.5 or earlier has written, with the commits in its log. Its files are never modified. */
export class UnconvertedDatabase {
  /** An upper bound on the size of a copy, whose pages are at least as full as those of the original. */
  readonly copyBytesMax: number;
  readonly #snapshot: LmdbSnapshot;

  private constructor(
    private readonly environment: Environment,
    hasChecksums: boolean,
    memtable: Memtable,
    latch: DamageLatch,
  ) {
    const rows = hasChecksums ? new CheckedRows(environment, latch) : new RowsWithoutChecksums(environment, latch);
    this.#snapshot = new LmdbSnapshot(rows, environment.useReadTransaction(), memtable, () => undefined);
    const addedBytes = hasChecksums ? 0 : 2 * CHECKSUM_BYTES * rowCountOf(environment);
    this.copyBytesMax = livePageBytes(environment) + addedBytes + memtable.growthBytesMax;
  }

  /** Checks all rows, because the checksums of a copy would certify any damage. Rejects if they are damaged. */
  static async open({ file, log, hasChecksums }: ClosedDatabase, latch: DamageLatch): Promise<UnconvertedDatabase> {
    const { reportedDamage } = readCheckState(log);
    if (reportedDamage !== undefined) throw damageError(file, reportedDamage);
    if (isLayoutKnown()) await checkRows(file, hasChecksums);
    const environment = await openReadOnlyEnvironment(file);
    try {
      // An opened log holds no file open until its first append.
      const { memtable } = await WriteAheadLog.open(log, lastTransactionOf(environment));
      return new UnconvertedDatabase(environment, hasChecksums, memtable, latch);
    } catch (error) {
      await environment.close();
      throw error;
    }
  }

  /** The only state that the database has. It is closed together with the database. */
  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** Writes all rows, with checksums, into the new LMDB file `target`. `beforeStep` may throw to abort the copy. */
  async copyTo(target: string, beforeStep: () => void): Promise<void> {
    const environment = await openEnvironment(target);
    try {
      const writer = new TransactionWriter(environment, target);
      const batch = new BatchBuffer();
      for (let from: Uint8Array | undefined = EMPTY; from !== undefined;) {
        beforeStep();
        batch.clear();
        const last: Uint8Array | undefined = await this.#snapshot.visit({ from }, TRANSACTION_LIMITS, (key, value) => {
          batch.put(key, value);
          return true;
        });
        await writer.write([packBatch(batch)]);
        from = last && keySuccessor(last);
      }
    } finally {
      await environment.close();
    }
  }

  async close(): Promise<void> {
    await this.#snapshot.close();
    await this.environment.close();
  }
}

/** Reads a file that version 0.6 or earlier has created. */
class RowsWithoutChecksums extends CheckedRows {
  protected override withoutChecksum(_key: Uint8Array, stored: Uint8Array): Uint8Array {
    return stored;
  }
}
