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
      return lmdbStorage(dbPath);
    }
  }
};
