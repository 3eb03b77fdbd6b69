import { join } from "node:path";
import type { BackupConfig } from "./config.js";
import { type DurationResult, parseDuration } from "./duration.js";
import { type PathBase, readPath } from "./path-setting.js";
import type { TableReader } from "./table-reader.js";

const KEEP_MAX = 1_000;

/** Reads the `[backup]` table. Without this table, the node makes no automatic backups. */
export const readBackup = (table: TableReader, base: PathBase): BackupConfig => {
  table.rejectUnknownKeys("backup");
  const every = table.parsed("every", parseEvery, "invalid_duration", "not a valid backup interval", EVERY_HELP);
  const keepCount = table.number("keep") ?? 7;
  if (!Number.isInteger(keepCount) || keepCount < 1 || keepCount > KEEP_MAX)
    table.wrong("keep", "invalid_value", `keep must be an integer from 1 to ${KEEP_MAX}, but got ${keepCount}`, {
      help: "for example, keep = 7 keeps the seven most recent backups",
    });
  return {
    everyMs: every?.ms ?? 86_400_000,
    directory: readPath(table, "directory", base) ?? join(base.directory, "backups"),
    keepCount,
    ...(table.boolean("with_identity") === true && { withIdentity: true }),
  };
};

const EVERY_HELP = 'write an interval such as every = "1d" or every = "6h"';

const parseEvery = (text: string): DurationResult => {
  const parsed = parseDuration(text);
  return parsed.ok && parsed.ms < 60_000 ? { ok: false, reason: "the minimum is 1m" } : parsed;
};
