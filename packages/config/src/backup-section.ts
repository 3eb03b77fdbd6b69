import { join } from "node:path";
import { bech32 } from "@scure/base";
import type { BackupConfig } from "./config.js";
import { type DurationResult, parseDuration } from "./duration.js";
import { type PathBase, readPath } from "./path-setting.js";
import { hasPrivateKey } from "./private-keys.js";
import type { TableReader } from "./table-reader.js";

export const BACKUP_DEFAULTS = { everyMs: 86_400_000, keepCount: 7 } as const;
export const EVERY_MS_MIN = 60_000;
export const KEEP_MAX = 1_000;
export const RECIPIENTS_MAX = 16;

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

/**
 * Returns whether `value` is an X25519 public key in age's format, with a valid checksum.
 *
 * @internal
 */
export const isAgeRecipient = (value: unknown): value is string => {
  const decoded = typeof value === "string" && /^age1[^1]{58}$/.test(value) && bech32.decodeUnsafe(value);
  return Boolean(decoded && bech32.fromWordsUnsafe(decoded.words));
};

/** Explains why `value` cannot be a recipient, and what to use instead. The result never contains the value. */
export const describeRecipient = (value: unknown): { readonly problem: string; readonly instead: string } => {
  const text = typeof value === "string" ? value : "";
  if (/^(?:age1pq1|AGE-SECRET-KEY-PQ-)/.test(text))
    return {
      problem: "a post-quantum key, which Concordat cannot encrypt for",
      instead: "a public key from `age-keygen` without -pq",
    };
  return {
    problem: hasPrivateKey(text) ? "a private key, not an age public key" : "not a valid age public key",
    instead: "the output of `age-keygen -y KEY-FILE`, which starts with age1",
  };
};

const readRecipients = (table: TableReader): readonly string[] | undefined => {
  const list = table.any("recipients");
  if (list === undefined) return undefined;
  if (!Array.isArray(list) || list.length === 0 || list.length > RECIPIENTS_MAX)
    return table.wrong("recipients", "invalid_value", `recipients must list 1 to ${RECIPIENTS_MAX} age public keys`, {
      help: 'write recipients = ["age1…"], or remove the line to make unencrypted backups',
    });
  const invalid = list.findIndex((one) => !isAgeRecipient(one));
  if (invalid === -1) return list;
  const { problem, instead } = describeRecipient(list[invalid]);
  return table.wrong(["recipients", invalid], "invalid_value", `this recipient is ${problem}`, {
    help: `use ${instead}`,
  });
};

const EVERY_HELP = 'write an interval such as every = "1d" or every = "6h"';

const parseEvery = (text: string): DurationResult => {
  const parsed = parseDuration(text);
  return parsed.ok && parsed.ms < EVERY_MS_MIN ? { ok: false, reason: "the minimum is 1m" } : parsed;
};
