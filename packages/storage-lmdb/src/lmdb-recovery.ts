import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Storage, StorageRecovery } from "@concordat/storage";
import { replaceFile } from "@concordat/storage/durable-files";
import { formatCurrent } from "./current-file.js";
import { eraseOriginals, listOriginals, removeDirectory, replaceKeepingOriginals } from "./damaged-originals.js";
import { toStorageError } from "./medium-error.js";
import { type ClosedDatabase, salvageFile } from "./salvage-file.js";

/** The parts of a storage that recovery needs. */
export interface RecoveredStorage {
  readonly directory: string;
  assertOpen(): void;
  /** Keeps an existing database closed while `use` runs. */
  withClosed<T>(name: string, use: (database: ClosedDatabase) => Promise<T>): Promise<T>;
  /** Makes older versions reject the directory for as long as the database `name` is current. */
  excludeOlderVersions(name: string): Promise<void>;
  /** Records that this version has written the file of the database `name`. */
  observeConverted(name: string): Promise<void>;
  /** Returns a storage that deletes `directory` when it is closed. */
  temporaryStorage(directory: string): Storage;
}

export const lmdbRecovery = (storage: RecoveredStorage): StorageRecovery => {
  const { directory } = storage;
  const run = async <T>(doing: string, work: () => Promise<T>): Promise<T> => {
    storage.assertOpen();
    return work().catch((error: unknown) => {
      throw toStorageError(error, doing);
    });
  };
  const salvaging = <T>(name: string, use: (database: ClosedDatabase) => Promise<T>): Promise<T> =>
    run(`Cannot salvage database ${name} in ${directory}`, () => storage.withClosed(name, use));

  return {
    salvage: (name, mark) =>
      salvaging(name, async (database) => {
        const originals = await replaceKeepingOriginals(directory, name, async (target) => {
          await salvageFile(database, target, mark);
          await storage.excludeOlderVersions(name);
        });
        await storage.observeConverted(name);
        return originals;
      }),
    salvagedCopy: (name, mark) =>
      salvaging(name, async (database) => {
        const copy = await mkdtemp(join(tmpdir(), "concordat-salvage-"));
        try {
          await salvageFile(database, join(copy, `${name}.mdb`), mark);
          await replaceFile(join(copy, "CURRENT"), formatCurrent(name, "converted"));
          return storage.temporaryStorage(copy);
        } catch (error) {
          await removeDirectory(copy);
          throw error;
        }
      }),
    originals: () => run(`Cannot list ${directory}`, () => listOriginals(directory)),
    eraseOriginals: () => run(`Cannot erase the damaged files in ${directory}`, () => eraseOriginals(directory)),
  };
};
