import { rm } from "node:fs/promises";
import { BatchBuffer, type MarkSalvaged, StorageError } from "@concordat/storage";
import { assertDatabaseHeader } from "./database-header.js";
import { KEY_BYTES_MAX, openEnvironment } from "./environment.js";
import { isDamage } from "./medium-error.js";
import { packBatch } from "./packed-batch.js";
import { PageFile } from "./page-file.js";
import { isLayoutKnown } from "./page-layout.js";
import { CHECKSUM_BYTES } from "./row-checksum.js";
import { salvageRows } from "./salvaged-rows.js";
import { withSectorFile } from "./sector-file.js";
import { yieldIfBusy } from "./thread-share.js";
import { TransactionWriter } from "./transaction-writer.js";
import { ALL_KEYS } from "./tree-walk.js";
import { salvageLog } from "./write-ahead-log.js";

/** The files of a closed database. */
export interface ClosedDatabase {
  readonly file: string;
  /** The path prefix of the log files. */
  readonly log: string;
  /** A file that version 0.6 or earlier has created has no checksums until it is converted. */
  readonly hasChecksums: boolean;
}

const TRANSACTION_BYTES = 4 << 20;

/**
 * Writes a new LMDB file `target` with the readable rows of a database, the intact records of its log, and the
 * operations from `mark`. The new file has checksums, and the database is not modified.
 */
export const salvageFile = async (database: ClosedDatabase, target: string, mark: MarkSalvaged): Promise<void> => {
  const { file, log, hasChecksums } = database;
  await assertSalvageable(file);
  const environment = await openEnvironment(target);
  try {
    const writer = new TransactionWriter(environment, target);
    const batch = new BatchBuffer();
    const { gaps, transaction, unproven } = await withSectorFile(file, (opened) =>
      salvageRows(new PageFile(opened), hasChecksums, async (rows) => {
        for (const { key, value } of rows)
          if (key.length <= KEY_BYTES_MAX) batch.put(key, hasChecksums ? value.subarray(0, -CHECKSUM_BYTES) : value);
        if (batch.bytes.length < TRANSACTION_BYTES) return yieldIfBusy();
        await writer.write([packBatch(batch)]);
        batch.clear();
      }),
    );
    const { batches, isComplete } = await salvageLog(log, transaction);
    const operations = isComplete ? mark(gaps, unproven) : mark([ALL_KEYS]);
    await writer.write([packBatch(batch), ...batches, packBatch({ operations })]);
  } finally {
    await environment.close();
  }
  await rm(`${target}-lock`, { force: true });
};

/** A file with an unknown layout would appear to have no readable rows. */
const assertSalvageable = async (file: string): Promise<void> => {
  if (!isLayoutKnown())
    throw new StorageError(
      "storage_unavailable",
      `Cannot salvage ${file} in a 32-bit process. Restore a backup, or move the directory away and refresh from a partner.`,
    );
  await assertDatabaseHeader(file).catch((error: unknown) => {
    if (!isDamage(error)) throw error;
  });
};
