import { dirname, join, resolve } from "node:path";
import type { InheritedBackups } from "@concordat/cluster/internal";
import type { Logger } from "@concordat/cluster/node";
import type { BackupConfig } from "@concordat/config";
import { latestBackups, type NodeBackup } from "@concordat/membership";
import type { ServerUuid } from "@concordat/replica";
import { readKeptFile, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import { BACKUP_SETTINGS } from "./backup-duty.js";

/** The last successful backup of this node, whether scheduled or manual. */
export interface OwnBackup extends Omit<NodeBackup, "origin"> {
  /** The public keys for which a scheduled backup was encrypted. */
  readonly recipients?: readonly string[] | undefined;
}

interface Kept {
  readonly scheduled?: OwnBackup | undefined;
  readonly byHand?: OwnBackup | undefined;
  /** The newest backup in the whole cluster. */
  readonly newest?: NodeBackup | undefined;
  /** The server UUIDs under which this node has made backups. */
  readonly servers: readonly string[];
  /** The public member key of the identity in the last scheduled backup. */
  readonly memberKey?: string | undefined;
  /** The settings that apply until the operator configures this node's backups. */
  readonly inherited?: InheritedBackups | undefined;
  /** The origin under which this node has last published backup settings. */
  readonly publishedAs?: string | undefined;
}

type RecordLogger = Pick<Logger, "warn">;

const SERVERS_MAX = 100;

/**
 * The node's record of past backups and of inherited settings, stored as `backups.json` in `db_path`. The schedule is
 * based on this record rather than on file names and timestamps.
 */
export class BackupRecord {
  readonly #path: string;
  readonly #logger: RecordLogger;
  #kept: Kept;
  #configured: BackupConfig | undefined;

  /** The default backup directory, which is next to the configuration file. */
  readonly usualDirectory: string;

  private constructor(path: string, usualDirectory: string, logger: RecordLogger, kept: Kept) {
    this.#path = path;
    this.usualDirectory = usualDirectory;
    this.#logger = logger;
    this.#kept = kept;
  }

  /**
   * Loads the record. An unreadable file is ignored, so it causes one extra backup but never prevents the node from
   * starting.
   *
   * @param file the path of the configuration file
   */
  static async open(dbPath: string, file: string, logger: RecordLogger): Promise<BackupRecord> {
    const path = pathIn(dbPath);
    const kept = await readKept(path).catch((err) => {
      logger.warn({ event: "backup_record_failed", err }, `cannot read ${path}, so this node will make a backup now`);
      return undefined;
    });
    return new BackupRecord(path, join(dirname(resolve(file)), "backups"), logger, kept ?? { servers: [] });
  }

  get scheduled(): OwnBackup | undefined {
    return this.#kept.scheduled;
  }

  /** This node's most recent backup, whether scheduled or manual. */
  get own(): OwnBackup | undefined {
    const { scheduled, byHand } = this.#kept;
    return (byHand?.atMs ?? 0) > (scheduled?.atMs ?? 0) ? byHand : scheduled;
  }

  get memberKey(): string | undefined {
    return this.#kept.memberKey;
  }

  isOwnServer(server: string): boolean {
    return this.#kept.servers.includes(server);
  }

  noteScheduled(scheduled: OwnBackup, server: ServerUuid, memberKey?: string): Promise<void> {
    return this.#keep({ ...this.#kept, scheduled, memberKey, servers: withServer(this.#kept.servers, server) });
  }

  /** The operator's settings, or else the inherited schedule. Either has the inherited keys unless it lists others. */
  get config(): BackupConfig | undefined {
    const { recipients } = this;
    const schedule = this.#kept.inherited?.schedule;
    const inherited = schedule && { ...schedule, directory: schedule.directory || this.usualDirectory };
    const config = this.#configured ?? inherited;
    return config && { ...config, ...(recipients && { recipients }) };
  }

  get hasInheritedKeys(): boolean {
    return this.#configured?.recipients === undefined && this.recipients !== undefined;
  }

  get isConfigured(): boolean {
    return this.#configured !== undefined;
  }

  /** The keys for which this node encrypts its backups. */
  get recipients(): readonly string[] | undefined {
    return this.#configured?.recipients ?? this.#kept.inherited?.recipients;
  }

  get publishedAs(): string | undefined {
    return this.#kept.publishedAs;
  }

  /** Sets the operator's settings. The inherited settings that they replace do not return when they are removed. */
  async configure(config: BackupConfig | undefined): Promise<void> {
    this.#configured = config;
    const inherited = this.#withoutConfigured(this.#kept.inherited);
    if (inherited !== this.#kept.inherited) await this.#keep({ ...this.#kept, inherited });
  }

  /** Returns the inherited settings that the operator's table leaves in force. Only its recipients replace keys. */
  #withoutConfigured(inherited: InheritedBackups | undefined): InheritedBackups | undefined {
    if (inherited === undefined || this.#configured === undefined) return inherited;
    const { from, recipients, schedule } = inherited;
    if (recipients === undefined || this.#configured.recipients) return undefined;
    return schedule ? { from, recipients } : inherited;
  }

  /** Adopts the settings that this node lacks, unless it has inherited before. Returns the adopted settings. */
  async inherit(offered: InheritedBackups | undefined): Promise<InheritedBackups | undefined> {
    const inherited = this.#withoutConfigured(offered);
    if (inherited === undefined || this.#kept.inherited) return undefined;
    this.#kept = { ...this.#kept, inherited };
    // A failure must reach the operator, because the node would make unencrypted backups after its next start.
    await writeKeptFile(this.#path, ABOUT, this.#kept);
    return inherited;
  }

  async notePublished(publishedAs: string | undefined): Promise<void> {
    if (publishedAs !== this.#kept.publishedAs) await this.#keep({ ...this.#kept, publishedAs });
  }

  noteByHand(byHand: OwnBackup): Promise<void> {
    return this.#keep({ ...this.#kept, byHand });
  }

  /**
   * Returns the backups to report to other members: this node's latest backup, and the newest backup in the cluster,
   * even if the node that made it no longer exists.
   *
   * @param reported the backups that other members have reported
   */
  known(origin: string, reported: readonly NodeBackup[]): readonly NodeBackup[] {
    const { own } = this;
    // A manual backup must not hide the schedule, by which the other members tell whether backups are late.
    const schedule = own?.everyMs === 0 ? (this.config ?? own) : own;
    const shown = own &&
      schedule && {
        origin,
        atMs: own.atMs,
        entries: own.entries,
        everyMs: schedule.everyMs,
        keepCount: schedule.keepCount,
        directory: this.portable(schedule.directory),
      };
    const [newest] = latestBackups([...reported, ...(this.#kept.newest ? [this.#kept.newest] : [])].filter(isPast));
    return latestBackups([...(shown ? [shown] : []), ...(newest ? [newest] : [])]);
  }

  /** Returns an empty string for the default directory, because that directory differs between nodes. */
  portable(directory: string): string {
    return directory === this.usualDirectory ? "" : directory;
  }

  /** Stores the cluster's newest backup so that it is remembered after a restart. */
  async noteNewest(reported: readonly NodeBackup[]): Promise<void> {
    const { newest: before } = this.#kept;
    const [newest] = latestBackups([...reported, ...(before ? [before] : [])].filter(isPast));
    if (newest !== undefined && (newest.atMs !== before?.atMs || newest.origin !== before.origin))
      await this.#keep({ ...this.#kept, newest });
  }

  async #keep(kept: Kept): Promise<void> {
    this.#kept = kept;
    await writeKeptFile(this.#path, ABOUT, kept).catch((err) =>
      this.#logger.warn({ event: "backup_record_failed", err }, `failed to write ${this.#path}`),
    );
  }
}

const pathIn = (dbPath: string): string => join(dbPath, "backups.json");

const readKept = (path: string): Promise<Kept | undefined> =>
  readKeptFile(path, "backups", (content) => v.parse(KEPT, content), {
    code: "unreadable",
    remedy: "Remove the file.",
  });

/** Returns the time of the latest non-empty backup in the node's record, in milliseconds since the Unix epoch. */
export const lastNotedBackup = async (dbPath: string): Promise<number | undefined> => {
  const { scheduled, byHand, newest } = (await readKept(pathIn(dbPath)).catch(() => undefined)) ?? {};
  const times = [scheduled, byHand, newest].flatMap((one) => (one && one.entries > 0 ? one.atMs : []));
  return times.length === 0 ? undefined : Math.max(...times);
};

/** Returns the keys for which the node's last scheduled backup was encrypted, if it was. */
export const scheduledRecipients = async (dbPath: string): Promise<readonly string[] | undefined> =>
  (await readKept(pathIn(dbPath)))?.scheduled?.recipients;

/** Returns the keys that the node has inherited, if it has. */
export const inheritedRecipients = async (dbPath: string): Promise<readonly string[] | undefined> =>
  (await readKept(pathIn(dbPath)))?.inherited?.recipients;

/** Records a manual backup directly in the file, for a node that is stopped. */
export const noteBackupByHand = async (dbPath: string, byHand: OwnBackup): Promise<void> => {
  const kept = (await readKept(pathIn(dbPath)).catch(() => undefined)) ?? { servers: [] };
  await writeKeptFile(pathIn(dbPath), ABOUT, { ...kept, byHand });
};

const ABOUT =
  "The times of the latest backups of this node and of its cluster, and the backup settings that this node has inherited. The node maintains this file.";

/**
 * Excludes backups dated in the future. They were made while the clock was wrong, and would hide the fact that backups
 * have stopped.
 */
const isPast = ({ atMs }: NodeBackup): boolean => atMs <= Date.now() + CLOCK_AHEAD_MAX_MS;

const CLOCK_AHEAD_MAX_MS = 300_000;

const withServer = (servers: readonly string[], server: string): readonly string[] =>
  [server, ...servers.filter((one) => one !== server)].slice(0, SERVERS_MAX);

const OWN = {
  atMs: v.number(),
  entries: v.number(),
  everyMs: v.number(),
  keepCount: v.number(),
  directory: v.string(),
  recipients: v.optional(v.array(v.string())),
};
const KEPT = v.object({
  scheduled: v.optional(v.object(OWN)),
  byHand: v.optional(v.object(OWN)),
  newest: v.optional(v.object({ ...OWN, origin: v.string() })),
  servers: v.array(v.string()),
  memberKey: v.optional(v.string()),
  inherited: v.optional(v.object({ from: v.string(), ...BACKUP_SETTINGS })),
  publishedAs: v.optional(v.string()),
});
