import type { BackupConfig } from "@concordat/config";
import { withBackup } from "@concordat/config";
import { editFile } from "./edit-file.js";

/**
 * Adds a `[backup]` section to a `server.toml` that does not have one, so that this node continues the backup schedule
 * of the node it replaces.
 */
export const takeBackups = (file: string, backup: Partial<BackupConfig>): Promise<void> =>
  editFile(file, (text) => withBackup(text, backup));
