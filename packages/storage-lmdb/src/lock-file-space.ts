import { constants } from "node:fs";
import { open, stat } from "node:fs/promises";
import { isDiskFull, systemAbilities } from "@concordat/storage/operating-system";

/** Each reader takes one cache line in LMDB's lock file. */
const READER_BYTES = 64;
/** An upper bound for the header of the lock file, whose size depends on the system's mutexes. */
const HEADER_BYTES = 512;
/** The smallest useful lock file, which is one page. */
const LOCK_BYTES_MIN = 4_096;
/** The unit of `Stats.blocks`. */
const BLOCK_BYTES = 512;

/** The number of readers that fit into the smallest lock file. */
export const READERS_MIN = (LOCK_BYTES_MIN - HEADER_BYTES) / READER_BYTES;

/**
 * Allocates disk space for the lock file of the LMDB file `file`, and returns the number of readers that fit into it.
 * That is `readersMax`, unless the disk is full.
 *
 * LMDB would create a sparse file and map it. On a full disk, the first access to an unallocated page of that map kills
 * the process with SIGBUS.
 *
 * @param readersMax Must be `READERS_MIN` if another process may have the file open, because allocating a larger reader
 * table may overwrite the existing table.
 * @throws the file system's error if not even one page can be allocated.
 */
export const allocateLockFile = async (file: string, readersMax: number): Promise<number> => {
  if (!systemAbilities().hasSparseFiles) return readersMax;
  const path = `${file}-lock`;
  const wantedBytes = HEADER_BYTES + readersMax * READER_BYTES;
  const { size, blocks } = await stat(path).catch(() => ({ size: 0, blocks: 0 }));
  // Do not even open a lock file that is in use, because closing it would release this process's locks on the file.
  const isAllocated = wantedBytes <= LOCK_BYTES_MIN ? blocks > 0 : blocks * BLOCK_BYTES >= wantedBytes;
  if (isAllocated && size >= wantedBytes) return readersMax;
  // Use append mode to avoid overwriting the reader table if another process has created the file in the meantime.
  const handle = await open(
    path,
    constants.O_CREAT | constants.O_WRONLY | (size === 0 ? constants.O_APPEND : 0),
    0o600,
  );
  let allocatedBytes = 0;
  try {
    const zeros = new Uint8Array(wantedBytes);
    while (allocatedBytes < wantedBytes) allocatedBytes += (await handle.write(zeros, allocatedBytes)).bytesWritten;
    return readersMax;
  } catch (error) {
    if (!isDiskFull(error) || allocatedBytes < LOCK_BYTES_MIN) throw error;
    // LMDB uses the whole file, so truncate the unallocated part.
    await handle.truncate(allocatedBytes);
    return Math.floor((allocatedBytes - HEADER_BYTES) / READER_BYTES);
  } finally {
    await handle.close();
  }
};
