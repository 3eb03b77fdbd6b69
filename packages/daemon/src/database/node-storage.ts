import type { Config } from "@concordat/config";
import { memoryStorage, type Storage } from "@concordat/storage";

/** Creates the configured storage without opening it. Only the required adapter package is loaded. */
export const nodeStorage = async ({ storage, dbPath }: Config): Promise<Storage> => {
  switch (storage.type) {
    case "memory":
      return memoryStorage();
    case "postgres": {
      const { postgresStorage } = await import("@concordat/storage-postgres");
      const { projectEntries } = await import("./entry-projection.js");
      // Ignore warnings here, because a command that opens the storage twice would print them twice. `configCautions`
      // reports them instead.
      const onWarning = (): void => undefined;
      return postgresStorage(storage.url, { onWarning, ...(storage.sqlEntries && { entries: projectEntries }) });
    }
    case "lmdb": {
      const { lmdbStorage } = await import("@concordat/storage-lmdb");
      return lmdbStorage(dbPath, { allowNetworkDisk: storage.allowNetworkDisk });
    }
  }
};

/** Lets a command open a stopped node on a network file system, so that an operator can still get the data out. */
export const allowingNetworkDisk = (config: Config): Config =>
  config.storage.type === "lmdb" ? { ...config, storage: { type: "lmdb", allowNetworkDisk: true } } : config;

/**
 * Returns whether the node uses a PostgreSQL server that is known to have `data_checksums` turned off.
 *
 * @internal
 */
export const lacksDataChecksums = async ({ storage }: Config): Promise<boolean> => {
  if (storage.type !== "postgres") return false;
  try {
    const { hasDataChecksums } = await import("@concordat/storage-postgres");
    return !(await hasDataChecksums(storage.url));
  } catch {
    return false;
  }
};

/**
 * Returns the type of the network file system that the node's LMDB files are on, if they are on one.
 *
 * @internal
 */
export const networkDiskOf = async ({ dbPath, storage }: Config): Promise<string | undefined> =>
  storage.type === "lmdb" ? (await import("@concordat/storage-lmdb/internal")).networkDisk(dbPath) : undefined;
