import { join } from "node:path";
import { findInvalidRecipient, RECIPIENTS_MAX } from "./age-recipients.js";
import type { BackupConfig } from "./config.js";
import { type DurationResult, parseDuration } from "./duration.js";
import { type PathBase, readPath } from "./path-setting.js";
import type { TableReader } from "./table-reader.js";

export const BACKUP_DEFAULTS = { everyMs: 86_400_000, keepCount: 7 } as const;
export const EVERY_MS_MIN = 60_000;
export const KEEP_MAX = 1_000;

/** Reads the `[backup]` table. Without this table, the node makes no automatic backups. */
export const readBackup = (table: TableReader, base: PathBase): BackupConfig => {
  table.rejectUnknownKeys("backup");
  const every = table.parsed("every", parseEvery, "invalid_duration", "not a valid backup interval", EVERY_HELP);
  const keepCount = table.number("keep") ?? BACKUP_DEFAULTS.keepCount;
  if (!Number.isInteger(keepCount) || keepCount < 1 || keepCount > KEEP_MAX)
    table.wrong("keep", "invalid_value", `keep must be an integer from 1 to ${KEEP_MAX}, but got ${keepCount}`, {
      help: "for example, keep = 7 keeps the seven most recent backups",
    });
  const recipients = readRecipients(table);
  return {
    everyMs: every?.ms ?? BACKUP_DEFAULTS.everyMs,
    directory: readPath(table, "directory", base) ?? join(base.directory, "backups"),
    keepCount,
    ...(table.boolean("with_identity") === true && { withIdentity: true }),
    ...(recipients && { recipients }),
  };
};

const readRecipients = (table: TableReader): readonly string[] | undefined => {
  const list = table.any("recipients");
  if (list === undefined) return undefined;
  if (!Array.isArray(list) || list.length === 0 || list.length > RECIPIENTS_MAX)
    return table.wrong("recipients", "invalid_value", `recipients must list 1 to ${RECIPIENTS_MAX} age public keys`, {
      help: 'write recipients = ["age1…"], or remove the line to make unencrypted backups',
    });
  const invalid = findInvalidRecipient(list);
  if (invalid === undefined) return list;
  const { index, problem, instead } = invalid;
  return table.wrong(["recipients", index], "invalid_value", `this recipient is ${problem}`, {
    help: `use ${instead}`,
  });
};

const EVERY_HELP = 'write an interval such as every = "1d" or every = "6h"';

const parseEvery = (text: string): DurationResult => {
  const parsed = parseDuration(text);
  return parsed.ok && parsed.ms < EVERY_MS_MIN ? { ok: false, reason: "the minimum is 1m" } : parsed;
};
