import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Config } from "@concordat/config";
import type { NodeStatus } from "@concordat/daemon";
import { freeBytesAt } from "@concordat/daemon/files";
import { lastBackupIn, lastNotedBackup } from "@concordat/daemon/stopped";
import { VERSION } from "@concordat/daemon/version";
import { doing, oneWay, run } from "@concordat/http-api/json";
import { formatBytes, formatDuration } from "@concordat/system";
import { type Found, found } from "./finding.js";

const DAY_MS = 86_400_000;
/** The space reserved for the write-ahead log and for writes that arrive during the upgrade. */
const LOG_BYTES = 4 * 1024 * 1024;
/** The per-entry overhead of an index, not counting the indexed value. */
const INDEX_ROW_BYTES = 60;

/** The status fields that the checks read. The running node has the version from before the upgrade. */
export type RunningNode = Pick<NodeStatus, "version" | "domainUuid" | "totals">;

/** Returns the problems that would block an upgrade of the running node to this version. */
export const upgradeFindings = async (config: Config, node: RunningNode): Promise<Found[]> => [
  ...versionFindings(node),
  ...(await diskSpaceFindings(config, node)),
  ...(await backupFindings(config, node)),
];

const versionFindings = ({ version }: RunningNode): Found[] => {
  if (!isNewer(version, VERSION)) return [];
  const message = `The node is running ${version}, which is newer than this command (${VERSION}).`;
  return [found("database-newer", "version", message, oneWay(doing("replace-program", "install a newer version")))];
};

export const isNewer = (one: string, other: string): boolean => {
  const [ours, theirs] = [one, other].map((text) => (text.match(/\d+/g) ?? []).slice(0, 3).map(Number));
  const at = (ours ?? []).findIndex((part, index) => part !== theirs?.[index]);
  return at >= 0 && (ours?.[at] ?? 0) > (theirs?.[at] ?? 0);
};

/**
 * Checks the free disk space, because the first start after an upgrade may copy the database, or rebuild all indexes.
 */
const diskSpaceFindings = async (
  { attributes, dbPath, storage }: Config,
  { totals, version }: RunningNode,
): Promise<Found[]> => {
  const freeBytes = storage.type === "lmdb" ? await freeBytesAt(dbPath) : undefined;
  if (freeBytes === undefined) return [];
  const indexes = Object.values(attributes).flatMap(({ index, ordered, unique, reference }) =>
    [index, ordered, unique, reference].filter(Boolean),
  ).length;
  const indexBytes = indexes === 0 ? 0 : 1.5 * (totals.recordBytes + indexes * INDEX_ROW_BYTES * totals.liveEntries);
  const copyBytes = isNewer("2.0.0", version) ? await largestDatabaseBytes(dbPath) : 0;
  const neededBytes = LOG_BYTES + Math.max(copyBytes, indexBytes);
  if (freeBytes >= neededBytes) return [];
  const message = `An upgrade may need ${formatBytes(neededBytes)}, but only ${formatBytes(freeBytes)} is free.`;
  const effect = freeBytes < LOG_BYTES + copyBytes ? "rejects writes" : "runs without indexes";
  const words = `free up another ${formatBytes(neededBytes - freeBytes)} (until then, the upgraded node ${effect})`;
  return [found("disk-low", dbPath, message, oneWay(doing("make-room", words)))];
};

const largestDatabaseBytes = async (dbPath: string): Promise<number> => {
  const files = (await readdir(dbPath).catch(() => [])).filter((file) => file.endsWith(".mdb"));
  const found = await Promise.all(files.map((file) => stat(join(dbPath, file)).catch(() => undefined)));
  return Math.max(0, ...found.map((stats) => stats?.size ?? 0));
};

const backupFindings = async ({ backup, dbPath }: Config, { domainUuid, totals }: RunningNode): Promise<Found[]> => {
  if (totals.liveEntries === 0) return [];
  const times = [await lastNotedBackup(dbPath), backup && (await lastBackupIn(backup.directory, domainUuid))];
  const lastMs = Math.max(...times.map((time) => time ?? 0));
  const ageMs = Date.now() - lastMs;
  if (ageMs < DAY_MS) return [];
  const message = lastMs === 0 ? "No backup is known." : `The last known backup is ${formatDuration(ageMs)} old.`;
  return [found("backup-first", "backups", message, oneWay(run("backup", "before-upgrade.concordat")))];
};
