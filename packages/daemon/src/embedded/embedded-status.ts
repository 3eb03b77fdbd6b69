import { findServedNode } from "@concordat/cluster/internal";
import { DEFAULT_THRESHOLDS, type Remedy, remedyText, type StatusDetail } from "@concordat/http-api/json";
import type { BackupOptions, Log, Replica } from "@concordat/replica";
import { type LoginFacts, routeReportsOf } from "@concordat/replica/internal";
import { type NodeDescription, type NodeStatus, nodeStatus, sampledNodeStatus } from "../admin/node-status.js";
import type { BackupRecord } from "../database/backup-record.js";
import type { DiscardedFiles } from "../database/discarded-files.js";
import type { DiskSpace } from "../database/disk-space.js";
import type { ScheduledBackups } from "../database/scheduled-backups.js";
import { VERSION } from "../version.js";
import { rewordConfiguration, rewordForApplication } from "./application-remedy.js";

/** The parts of a daemon that also run around an application's replica. */
export interface EmbeddedParts {
  readonly replica: Replica;
  readonly directory: string;
  readonly discardedFiles: DiscardedFiles;
  readonly room: DiskSpace;
  readonly backups: ScheduledBackups;
  readonly record: BackupRecord;
  readonly identityBackup: () => Promise<BackupOptions>;
  readonly log: Log;
}

/** Returns the status that a daemon would have, with remedies that suit an application. */
export const readStatus = (parts: EmbeddedParts, detail?: StatusDetail | "sampled"): NodeStatus => {
  const { backups, directory, discardedFiles, replica, room } = parts;
  const { login } = routeReportsOf(replica);
  const { certificates, membership, refused = { list: () => [] } } = findServedNode(replica)?.network ?? {};
  const node: Required<NodeDescription> = {
    origin: membership?.origin,
    startedAtMs: performance.timeOrigin,
    version: VERSION,
    file: directory,
    thresholds: DEFAULT_THRESHOLDS,
    room,
    certificates,
    membership,
    discardedFiles,
    memberFile: findServedNode(replica)?.keeper,
    backups: backups.facts,
    otherBackupKeys: backups.settings.otherKeys,
    topologyBackups: membership?.topologyBackups,
    ...describeListeners(login?.facts),
  };
  const reword = <T extends { readonly remedies?: Remedy | undefined }>(problem: T): T => {
    const remedies = problem.remedies && rewordForApplication(problem.remedies);
    return remedies ? { ...problem, remedies, remedy: remedyText(remedies, directory) } : problem;
  };
  const sources = { replica, refused, node };
  const status = detail === "sampled" ? sampledNodeStatus(sources) : nodeStatus(sources, detail);
  const conditions = (status.conditions ?? []).map((one) => ({
    ...reword(one),
    message: rewordConfiguration(one.message),
  }));
  return { ...status, conditions, partners: status.partners.map(reword) };
};

/** Describes all that differs from a daemon. The application owns its listeners, and has no configuration file. */
export const describeListeners = (
  login: LoginFacts | undefined,
): Required<Pick<NodeDescription, "clients" | "sync" | "watch">> => ({
  sync: login && { ...login, missingKinds: [], certificate: undefined },
  clients: undefined,
  watch: undefined,
});
