import { resolve } from "node:path";
import type { BackupConfig } from "@concordat/config";
import {
  BACKUP_DEFAULTS,
  EVERY_MS_MIN,
  findInvalidRecipient,
  KEEP_MAX,
  RECIPIENTS_MAX,
} from "@concordat/config/internal";
import { type Kinds, type OpenedReplica, ReplicaError, type ReplicaOptions, type Schema } from "@concordat/replica";
import { REPLICA_DEFAULTS } from "@concordat/replica/internal";
import { expectOnlyOptions } from "@concordat/replica/portable";
import type { Storage } from "@concordat/storage";

/** Options for `sharedReplica`. They include the options of `openReplica`. */
export interface SharedReplicaOptions<S extends Schema = Schema, All extends Kinds | undefined = Kinds | undefined>
  extends Omit<ReplicaOptions<S, All>, "storage"> {
  /** The data directory, which identifies the replica within the process. Use an absolute path in production. */
  readonly directory: string;
  /** Creates the storage for each attempt to open the replica. The default is `lmdbStorage`. */
  readonly storage?: ((directory: string) => Storage) | undefined;
  /** How long to wait while another process has the storage open, in milliseconds. The default is 30,000. */
  readonly lockTimeoutMs?: number | undefined;
  /** Whether the `concordat` command can reach the replica through a socket in `directory`. The default is true. */
  readonly admin?: boolean | undefined;
  /** Makes scheduled backups, as `[backup]` does for a daemon. */
  readonly backup?: BackupSchedule | undefined;
  /**
   * Runs after each opening, before any other caller receives the replica. Run migrations and call `serve` here. If it
   * throws, the replica is closed again.
   */
  readonly onOpen?: ((replica: OpenedReplica<S, All>) => unknown) | undefined;
}

/** The `backup` option of `sharedReplica`. */
export interface BackupSchedule {
  /** The directory for the backups. It should be on another disk than the data. */
  readonly directory: string;
  /** The interval in milliseconds. The default is one day, and the minimum is one minute. */
  readonly everyMs?: number | undefined;
  /** The number of most recent backups to keep. The default is 7. */
  readonly keep?: number | undefined;
  /** Whether backups include the node's private keys and membership. The default is false. */
  readonly withIdentity?: boolean | undefined;
  /** The age public keys for which backups are encrypted. By default, backups are not encrypted. */
  readonly recipients?: readonly string[] | undefined;
}

const OWN_OPTIONS = { directory: true, lockTimeoutMs: true, admin: true, backup: true, onOpen: true };

/** Rejects unknown options, and validates the options that `openReplica` does not have. */
export const expectSharedOptions = (options: SharedReplicaOptions | undefined): void => {
  const { admin = true, backup, directory, lockTimeoutMs = 0, onOpen, storage } = options ?? {};
  if (typeof directory !== "string" || directory === "") throw invalid("directory", "the path of a directory");
  expectOnlyOptions(options, { ...REPLICA_DEFAULTS, ...OWN_OPTIONS });
  if (storage !== undefined && typeof storage !== "function")
    throw invalid("storage", "a function, such as (directory) => lmdbStorage(directory)");
  if (!(typeof lockTimeoutMs === "number" && lockTimeoutMs >= 0))
    throw invalid("lockTimeoutMs", "a number that is not negative");
  if (typeof admin !== "boolean") throw invalid("admin", "true or false");
  if (onOpen !== undefined && typeof onOpen !== "function") throw invalid("onOpen", "a function");
  if (backup !== undefined) parseBackup(backup);
};

export const parseBackup = (schedule: BackupSchedule): BackupConfig => {
  if (typeof schedule?.directory !== "string" || schedule.directory === "")
    throw invalid("backup.directory", "the path of a directory");
  expectOnlyOptions(schedule, { directory: true, everyMs: true, keep: true, withIdentity: true, recipients: true });
  const { everyMs = BACKUP_DEFAULTS.everyMs, keep = BACKUP_DEFAULTS.keepCount } = schedule;
  const { directory, recipients, withIdentity = false } = schedule;
  if (!Number.isSafeInteger(everyMs) || everyMs < EVERY_MS_MIN)
    throw invalid("backup.everyMs", `an integer of at least ${EVERY_MS_MIN}, but got ${everyMs}`);
  if (!Number.isInteger(keep) || keep < 1 || keep > KEEP_MAX)
    throw invalid("backup.keep", `an integer from 1 to ${KEEP_MAX}, but got ${keep}`);
  if (typeof withIdentity !== "boolean") throw invalid("backup.withIdentity", "true or false");
  if (recipients !== undefined) expectRecipients(recipients);
  const protection = { ...(withIdentity && { withIdentity }), ...(recipients && { recipients }) };
  return { directory: resolve(directory), everyMs, keepCount: keep, ...protection };
};

const expectRecipients = (recipients: readonly unknown[]): void => {
  if (!Array.isArray(recipients) || recipients.length === 0 || recipients.length > RECIPIENTS_MAX)
    throw invalid("backup.recipients", `an array of 1 to ${RECIPIENTS_MAX} age public keys`);
  const found = findInvalidRecipient(recipients);
  if (found) throw invalid(`backup.recipients[${found.index}]`, `${found.instead}. It is ${found.problem}`);
};

const invalid = (option: string, expected: string): ReplicaError =>
  new ReplicaError("invalid_argument", `The option "${option}" of sharedReplica() must be ${expected}.`);
