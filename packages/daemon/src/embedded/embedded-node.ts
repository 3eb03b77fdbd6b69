import { join } from "node:path";
import { findServedNode, loggerOfPort, RecentWarnings, rememberNodeHost } from "@concordat/cluster/internal";
import type { BackupConfig } from "@concordat/config";
import type { Log, Replica, ReplicaOptions } from "@concordat/replica";
import { createDefaultLog, internalsOf, routeReportsOf } from "@concordat/replica/internal";
import { onAbort } from "@concordat/replica/portable";
import type { Storage } from "@concordat/storage";
import type { Hono } from "hono";
import type { NodeStatus } from "../admin/node-status.js";
import { awaitsData, ownFindings } from "../admin/own-findings.js";
import { BackupRecord } from "../database/backup-record.js";
import { DiscardedFiles } from "../database/discarded-files.js";
import { DiskSpace } from "../database/disk-space.js";
import { runningIdentityBackup } from "../database/identity-files.js";
import { keepDiscarded } from "../database/keep-discarded.js";
import { ScheduledBackups } from "../database/scheduled-backups.js";
import { type ObserveCommit, timedStorage } from "../database/timed-storage.js";
import type { NodeMetrics } from "../metrics/node-metrics.js";
import { serveAdminSocket } from "./embedded-admin.js";
import { type EmbeddedParts, readStatus } from "./embedded-status.js";

/** What a node in an application needs before its replica is opened. */
export interface PreparedNode {
  /** The replica's log, whose warnings a site reports to its hub. */
  readonly log: Log;
  /** Saves the entries that a restore or a refresh discards, as the commands promise. */
  readonly onDiscard: ReplicaOptions["onDiscard"];
  /** Wraps the storage of the replica, so that the status and the metrics cover its commits. */
  watch(storage: Storage): Storage;
  /** Must be called before `serve`, which then reports the node's health to the other members. */
  attach(replica: Replica, backup: BackupConfig | undefined): Promise<EmbeddedNode>;
}

/** The daemon's services around an application's replica. They end with the replica, and keep no process alive. */
export interface EmbeddedNode {
  /** Answers the requests of the admin API and the data API. */
  readonly fetch: Hono["fetch"];
  /** Lets commands reach the node. It never rejects. */
  listen(): Promise<void>;
  startBackups(): void;
  /** Abandons a running backup, and waits until its file has been removed. */
  stopBackups(): Promise<void>;
}

/** A short script ends before the first backup begins, and a server has called `serve` by then. */
const FIRST_BACKUP_DELAY_MS = 1_000;

/** Prepares the node in the data directory of an application. */
export const prepareNode = async (directory: string, given: Log | undefined): Promise<PreparedNode> => {
  const ownLog = given ?? createDefaultLog();
  const warnings = new RecentWarnings();
  const log = recordWarnings(ownLog, warnings);
  const logger = loggerOfPort(log);
  const discardedFiles = await DiscardedFiles.in(directory);
  const room = new DiskSpace(directory, () => performance.now());
  const socketPath = join(directory, "concordat.sock");
  let metrics: NodeMetrics | undefined;
  const observeCommit: ObserveCommit = (seconds, error, batch) => {
    metrics?.observeCommit(seconds, error);
    if (batch) room.note(batch, error);
  };

  const attach: PreparedNode["attach"] = async (replica, backup) => {
    const { closing } = internalsOf(replica);
    const membership = () => findServedNode(replica)?.network.membership;
    const origin = () => membership()?.origin;
    const service = () => membership()?.service;
    const identityBackup = () => runningIdentityBackup(findServedNode(replica)?.directory ?? directory, origin());
    const status = (): NodeStatus => readStatus(parts, "brief");
    const holdsEverything = (): boolean => !awaitsData(status());
    // Manual backups go next to the given file. The directory's parent may not be writable, or not on the same disk.
    const record = await BackupRecord.open(directory, socketPath, logger);
    const backedUp = { identityBackup, replica, record, logger, origin, membership: service, holdsEverything };
    const backups = new ScheduledBackups(backedUp, backup);
    onAbort(closing, () => void backups.close());
    const parts: EmbeddedParts = { replica, directory, discardedFiles, room, backups, record, identityBackup, log };
    const findings = {
      ...ownFindings(() => readStatus(parts, "sampled"), membership, directory),
      warnings,
      backups: record,
    };
    rememberNodeHost(replica, {
      findings,
      log: ownLog,
      onRefusal: (code) => metrics?.observeRefusal(code),
      inheritBackups: (inviter) => backups.settings.inheritAtJoin(inviter),
    });

    const onMetrics = (created: NodeMetrics): void => {
      metrics = created;
      routeReportsOf(replica).metrics = created;
    };
    let api: Promise<Hono["fetch"]> | undefined;
    const fetch: Hono["fetch"] = async (request, bindings) => {
      // Many processes never receive a request, and the routes take several megabytes.
      api ??= import("./embedded-api.js").then(({ createEmbeddedApi }) => createEmbeddedApi(parts, onMetrics));
      return (await api)(request, bindings);
    };
    return {
      fetch,
      listen: () => serveAdminSocket(socketPath, fetch, log, replica),
      startBackups: () => void setTimeout(() => backups.start(), FIRST_BACKUP_DELAY_MS).unref(),
      stopBackups: () => backups.close(),
    };
  };
  return {
    onDiscard: keepDiscarded(discardedFiles, logger),
    // `openReplica` explains what is wrong with anything that is not a log or a storage.
    log: typeof ownLog.warn === "function" ? log : ownLog,
    watch: (storage) => (typeof storage?.openStore === "function" ? timedStorage(storage, observeCommit) : storage),
    attach,
  };
};

const recordWarnings = (log: Log, warnings: RecentWarnings): Log => {
  const write =
    (level: keyof Log): Log["warn"] =>
    (event, message, fields) => {
      if (level === "warn" || level === "error") warnings.note({ ...fields, event }, message);
      log[level](event, message, fields);
    };
  return { debug: write("debug"), info: write("info"), warn: write("warn"), error: write("error") };
};
