import { dirname, join, resolve } from "node:path";
import { latestBackups, type NodeBackup } from "@concordat/membership";
import type { ServerUuid } from "@concordat/replica";
import { readKeptFile, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import type { Logger } from "../log/logger.js";

/** The last good backup that this node has made by itself, or that a person has made of it. */
export type OwnBackup = Omit<NodeBackup, "origin">;

interface Kept {
  readonly scheduled?: OwnBackup | undefined;
  readonly byHand?: OwnBackup | undefined;
  /** The newest of the whole topology. */
  readonly newest?: NodeBackup | undefined;
  /** The server uuids that this node has had, as far as it made backups with them. */
  readonly servers: readonly string[];
}

const SERVERS_MAX = 100;

/**
 * What a node knows of backups: `backups.json` in its `db_path`. What is due follows from it, and not from names and
 * times of files.
 */
export class BackupRecord {
  readonly #path: string;
  readonly #logger: Logger;
  #kept: Kept;

  /** Beside the configuration file. */
  readonly #usualDirectory: string;

  private constructor(path: string, usualDirectory: string, logger: Logger, kept: Kept) {
    this.#path = path;
    this.#usualDirectory = usualDirectory;
    this.#logger = logger;
    this.#kept = kept;
  }

  /**
   * Starts anew if the file cannot be read: that costs one backup too many, and no node its start.
   *
   * @param file the configuration
   */
  static async open(dbPath: string, file: string, logger: Logger): Promise<BackupRecord> {
    const path = pathIn(dbPath);
    const kept = await readKept(path).catch((err) => {
      logger.warn({ event: "backup_record_failed", err }, `${path} does not read: this node makes a backup now`);
      return undefined;
    });
    return new BackupRecord(path, join(dirname(resolve(file)), "backups"), logger, kept ?? { servers: [] });
  }

  get scheduled(): OwnBackup | undefined {
    return this.#kept.scheduled;
  }

  /** The last one of this node, whoever has made it. */
  get own(): OwnBackup | undefined {
    const { scheduled, byHand } = this.#kept;
    return (byHand?.atMs ?? 0) > (scheduled?.atMs ?? 0) ? byHand : scheduled;
  }

  isOwnServer(server: string): boolean {
    return this.#kept.servers.includes(server);
  }

  noteScheduled(scheduled: OwnBackup, server: ServerUuid): Promise<void> {
    return this.#keep({ ...this.#kept, scheduled, servers: withServer(this.#kept.servers, server) });
  }

  noteByHand(byHand: OwnBackup): Promise<void> {
    return this.#keep({ ...this.#kept, byHand });
  }

  /**
   * What this node tells the members: its own last one, and the newest of all, whose node may be gone by now.
   *
   * @param reported by the members
   */
  known(origin: string, reported: readonly NodeBackup[]): readonly NodeBackup[] {
    const { own } = this;
    const shown = own && { ...own, directory: own.directory === this.#usualDirectory ? "" : own.directory, origin };
    const [newest] = latestBackups([...reported, ...(this.#kept.newest ? [this.#kept.newest] : [])].filter(isPast));
    return latestBackups([...(shown ? [shown] : []), ...(newest ? [newest] : [])]);
  }

  /** Keeps the newest one of the topology over a restart. */
  async noteNewest(reported: readonly NodeBackup[]): Promise<void> {
    const { newest: before } = this.#kept;
    const [newest] = latestBackups([...reported, ...(before ? [before] : [])].filter(isPast));
    if (newest !== undefined && (newest.atMs !== before?.atMs || newest.origin !== before.origin))
      await this.#keep({ ...this.#kept, newest });
  }

  async #keep(kept: Kept): Promise<void> {
    this.#kept = kept;
    await writeKeptFile(this.#path, ABOUT, kept).catch((err) =>
      this.#logger.warn({ event: "backup_record_failed", err }, `${this.#path} cannot be written`),
    );
  }
}

const pathIn = (dbPath: string): string => join(dbPath, "backups.json");

const readKept = (path: string): Promise<Kept | undefined> =>
  readKeptFile(path, "backups", (content) => v.parse(KEPT, content), { code: "unreadable", remedy: "remove it" });

/** When the last backup with entries was made that a node knows of, by its files. In milliseconds since the epoch. */
export const lastNotedBackup = async (dbPath: string): Promise<number | undefined> => {
  const { scheduled, byHand, newest } = (await readKept(pathIn(dbPath)).catch(() => undefined)) ?? {};
  const times = [scheduled, byHand, newest].flatMap((one) => (one && one.entries > 0 ? one.atMs : []));
  return times.length === 0 ? undefined : Math.max(...times);
};

/** For a node that does not run, or not by this version. */
export const noteBackupByHand = async (dbPath: string, byHand: OwnBackup): Promise<void> => {
  const kept = (await readKept(pathIn(dbPath)).catch(() => undefined)) ?? { servers: [] };
  await writeKeptFile(pathIn(dbPath), ABOUT, { ...kept, byHand });
};

const ABOUT =
  "When the last backups of this node and of its topology were made. Without it, the node makes one at its start.";

/** One from the future was made with a wrong clock, and would hide that none came after it. */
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
};
const KEPT = v.object({
  scheduled: v.optional(v.object(OWN)),
  byHand: v.optional(v.object(OWN)),
  newest: v.optional(v.object({ ...OWN, origin: v.string() })),
  servers: v.array(v.string()),
});
