import type { BackupConfig } from "@concordat/config";
import { withBackup } from "@concordat/config";
import { editFile } from "./edit-file.js";

/**
 * Adds a `[backup]` section to a `server.toml` that has none, so that this node takes over the backup schedule of the
 * node it replaces.
 */
export const takeBackups = (file: string, backup: Partial<BackupConfig>): Promise<void> =>
  editFile(file, (text) => withBackup(text, backup));
