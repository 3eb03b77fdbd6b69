import { rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";

// The history setting is stored in the database. `concordat init` cannot create the database, because the operator may
// still choose a different storage backend. Instead, `init` writes this marker file, which the node reads when it first
// starts.

const pathIn = (dbPath: string): string => join(dbPath, "new-cluster");

const EXPLANATION = "When the node creates its database, it turns history on and removes this file.\n";

/**
 * Makes the node turn history on when it creates its database.
 *
 * @internal
 */
export const writeNewClusterMark = (dbPath: string): Promise<void> =>
  writeFile(pathIn(dbPath), EXPLANATION, { mode: 0o600 });

export const hasNewClusterMark = async (dbPath: string): Promise<boolean> =>
  (await stat(pathIn(dbPath)).catch(() => undefined)) !== undefined;

/** Removes the marker file. A failure is harmless, because the file has no effect on an existing database. */
export const removeNewClusterMark = (dbPath: string): Promise<void> => rm(pathIn(dbPath)).catch(() => undefined);
