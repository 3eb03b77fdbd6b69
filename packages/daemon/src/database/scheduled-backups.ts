import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import type { BackupConfig } from "@concordat/config";
import type { BackupFacts } from "@concordat/http-api/json";
import { type BackupHeader, type BackupOptions, checkBackup, type Replica, readBackupHeader } from "@concordat/replica";
import { ensureDirectory } from "@concordat/storage/durable-files";
import { codeOf, systemFailure } from "@concordat/system";
import { writeWholeFile } from "@concordat/system/files";
import { expectFreeSpace } from "../files/free-space.js";
import type { Logger } from "../log/logger.js";
import { backupPath, backupsIn, removeUnfinishedBackups } from "./backup-folder.js";
import type { BackupRecord, OwnBackup } from "./backup-record.js";
import { inOrder, redundantBackups } from "./redundant-backups.js";

/** How often to check whether a backup is due. A clock change or a suspend delays a backup by at most this long. */
const LOOK_INTERVAL_MS = 60_000;

export interface BackedUpNode {
  readonly replica: Pick<Replica, "backup" | "domainUuid" | "serverUuid" | "status">;
  readonly record: BackupRecord;
  readonly logger: Logger;
  /** Returns the node's origin, or `undefined` if `[replication]` is not configured. */
  readonly origin: () => string | undefined;
  /** Returns the options for a backup that includes this node's identity. */
  readonly identityBackup: () => Promise<BackupOptions>;
  /**
   * Returns false while the node is not ready because it is waiting for its first pull or for a refresh. Its backup
   * would not contain the cluster's data.
   */
  readonly holdsEverything: () => boolean;
}

/** Makes the backups configured in `[backup]`, and deletes old ones beyond the retention count. */
export class ScheduledBackups {
  readonly #node: BackedUpNode;
  readonly #timer: NodeJS.Timeout;
  #config: BackupConfig | undefined;
  #failure: { readonly message: string; readonly code: string | undefined } | undefined;
  /** The foreign backups that were last reported in the log. */
  #named = "";
  #isClosed = false;
  #running: Promise<void> = Promise.resolve();

  constructor(node: BackedUpNode, config: BackupConfig | undefined) {
    this.#node = node;
    this.#timer = setInterval(() => this.#look(), LOOK_INTERVAL_MS);
    this.#timer.unref();
    this.adjust(config);
  }

  get facts(): BackupFacts | undefined {
    if (this.#config === undefined) return undefined;
    const { directory, everyMs } = this.#config;
    const { atMs: lastAtMs } = this.#lastIn(directory) ?? {};
    const { message: failure, code: failureCode } = this.#failure ?? {};
    return { directory, everyMs, lastAtMs, failure, failureCode };
  }

  /** Applies a new configuration, and starts a backup immediately if one is due. */
  adjust(config: BackupConfig | undefined): void {
    this.#config = config;
    this.#look();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#timer);
    await this.#running;
  }

  #look(): void {
    this.#running = this.#running.then(() => this.#backUpIfDue());
  }

  async #backUpIfDue(): Promise<void> {
    const { logger, holdsEverything, replica } = this.#node;
    const config = this.#config;
    if (config === undefined || this.#isClosed || !holdsEverything()) return;
    try {
      await this.#findFormer(config);
      const { liveEntries } = replica.status().totals;
      if (!isBackupDue(this.#lastIn(config.directory), config.everyMs, Date.now(), liveEntries)) return;
      const path = await this.#backUp(config);
      this.#failure = undefined;
      logger.info({ event: "backup_made", path }, `backed up to ${path}`);
    } catch (err) {
      if (this.#isClosed) return;
      const message = systemFailure(err) ?? (err instanceof Error ? err.message : String(err));
      this.#failure = { message, code: codeOf(err) ?? codeOf(Object(err).cause) };
      logger.error({ event: "backup_failed", err }, "backup failed, retrying in a minute");
    }
  }

  #lastIn(directory: string): OwnBackup | undefined {
    const { scheduled } = this.#node.record;
    return scheduled?.directory === directory ? scheduled : undefined;
  }

  /**
   * Looks for existing backups that are not on record, such as those from an older version or from the node that this
   * one replaced.
   */
  async #findFormer({ directory, everyMs, keepCount }: BackupConfig): Promise<void> {
    const { record, replica } = this.#node;
    if (this.#lastIn(directory) !== undefined) return;
    const last = [...(await backupsIn(directory, this.#isOwn)).own].sort(inOrder).at(-1)?.header;
    if (last === undefined) return;
    const found = { atMs: Math.floor(last.createdAtMicros / 1_000), entries: last.totals.liveEntries };
    await record.noteScheduled({ ...found, everyMs, keepCount, directory }, replica.serverUuid);
  }

  async #backUp({ directory, everyMs, keepCount, withIdentity }: BackupConfig): Promise<string> {
    const { identityBackup, origin, record, replica } = this.#node;
    await ensureDirectory(directory);
    await removeUnfinishedBackups(directory, replica.domainUuid);
    await expectFreeSpace(directory, replica.status().totals.recordBytes, "a backup");
    const atMs = Date.now();
    const path = backupPath(directory, atMs);
    const check = (written: string) => checkBackup(createReadStream(written, { highWaterMark: READ_BYTES }));
    await writeWholeFile(path, { force: false, check }, async (append) => {
      for await (const bytes of replica.backup(withIdentity ? await identityBackup() : { origin: origin() })) {
        if (this.#isClosed) throw new Error("The node is shutting down.");
        await append(bytes);
      }
    });
    const header = await readBackupHeader(createReadStream(path));
    const entries = header.totals.liveEntries;
    await record.noteScheduled({ atMs, entries, everyMs, keepCount, directory }, replica.serverUuid);
    const { own, others } = await backupsIn(directory, this.#isOwn);
    const former = own.filter((one) => one.path !== path);
    for (const old of redundantBackups(former, { path, header }, { keepCount, everyMs }))
      await rm(old.path, { force: true });
    this.#tellOf(others);
    return path;
  }

  readonly #isOwn = ({ domainUuid, origin, serverUuid }: BackupHeader): boolean => {
    const { record, replica, origin: ownOrigin } = this.#node;
    if (domainUuid !== replica.domainUuid) return false;
    // Prefer the origin, because a cloned disk has the original's server UUID but must not delete the original's
    // backups.
    if (origin !== undefined && ownOrigin() !== undefined) return origin === ownOrigin();
    return serverUuid === replica.serverUuid || record.isOwnServer(serverUuid);
  };

  #tellOf(others: readonly string[]): void {
    if (others.join() === this.#named) return;
    this.#named = others.join();
    const message = "ignoring backups that belong to another node or cannot be read";
    if (others.length > 0) this.#node.logger.info({ event: "backups_of_others", paths: others }, message);
  }
}

const READ_BYTES = 256 * 1024;

/** The clock can be set back by this much without triggering another backup. */
const CLOCK_SET_BACK_MS = 60_000;

/**
 * Returns whether a backup is due. It is also due if the last backup is dated in the future, or if the last backup was
 * empty and entries now exist.
 */
export const isBackupDue = (
  last: Pick<OwnBackup, "atMs" | "entries"> | undefined,
  everyMs: number,
  nowMs: number,
  liveEntries: number,
): boolean =>
  last === undefined ||
  last.atMs > nowMs + CLOCK_SET_BACK_MS ||
  nowMs - last.atMs >= everyMs ||
  (last.entries === 0 && liveEntries > 0);
