import { open, rm, stat, statfs } from "node:fs/promises";
import { syncFile } from "@concordat/storage/durable-files";
import { isDiskFull, systemAbilities } from "@concordat/storage/operating-system";

const ZEROS = new Uint8Array(1 << 20);

/**
 * Returns whether `file` can grow by `bytes`. It writes a probe file in the same directory, because free space, quotas
 * and the file size limit all matter. Returns `true` if the probe fails for any other reason.
 */
export const hasDiskSpace = async (file: string, bytes: number): Promise<boolean> => {
  const probe = `${file}.probe`;
  try {
    const { size } = await stat(file);
    await writeProbe(probe, bytes, systemAbilities().hasSparseFiles ? size + bytes : bytes);
    return true;
  } catch (error) {
    return !isDiskFull(error);
  } finally {
    await rm(probe, { force: true }).catch(() => undefined);
  }
};

/**
 * Returns whether `file` definitely cannot grow by `bytes`. The probe is as slow as the write itself, so it runs only
 * if the system reports too little free space.
 *
 * @param reusable The bytes that can be written before the file has to grow.
 */
export const lacksDiskSpace = async (file: string, bytes: number, reusable: number): Promise<boolean> => {
  if (reusable >= bytes) return false;
  const free = await freeBytes(file);
  return free < bytes - reusable && !(await hasDiskSpace(file, bytes - reusable));
};

/** Returns the free disk space, or infinity if the system does not report it. */
export const freeBytes = async (file: string): Promise<number> => {
  try {
    const { bsize, bavail } = await statfs(file);
    return bsize * bavail;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
};

/** Writes `bytes` zeros, and then one byte at offset `fileBytes`. The hole between them takes no space. */
const writeProbe = async (probe: string, bytes: number, fileBytes: number): Promise<void> => {
  const handle = await open(probe, "w", 0o600);
  try {
    for (let left = bytes; left > 0; left -= ZEROS.length) await handle.appendFile(ZEROS.subarray(0, left));
    await handle.write(ZEROS, 0, 1, fileBytes);
    await syncFile(handle);
  } finally {
    await handle.close();
  }
};
