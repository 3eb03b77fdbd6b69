import { type DomainUuid, parseUuid, type ServerUuid } from "@concordat/crdt";
import { ReplicaError } from "../../api/replica-error.js";
import type { Totals } from "../../api/replica-status.js";
import { FORMAT_VERSION } from "../../database/meta.js";
import { backupDamaged } from "./backup-blocks.js";

/** The metadata at the start of a backup. */
export interface BackupHeader {
  /** When the backup was made, in microseconds since the Unix epoch. */
  readonly createdAtMicros: number;
  readonly software: string;
  readonly domainUuid: DomainUuid;
  readonly serverUuid: ServerUuid;
  /**
   * The origin of the node that made the backup, if it has one. Versions up to 0.2.0 neither write nor read this field.
   */
  readonly origin?: string;
  /** The files of `BackupOptions.identity`. They contain private keys. */
  readonly identity?: Readonly<Record<string, string>>;
  readonly totals: Totals;
  /** For each server, up to when the backup has its changes, in microseconds. */
  readonly seen: ReadonlyMap<ServerUuid, number>;
}

interface HeaderJson extends Omit<BackupHeader, "seen"> {
  readonly version: number;
  readonly databaseFormat: number;
  readonly seen: Readonly<Record<string, number>>;
}

const BACKUP_VERSION = 1;

export const encodeHeader = ({ seen, ...header }: BackupHeader): Uint8Array => {
  const json: HeaderJson = {
    version: BACKUP_VERSION,
    databaseFormat: FORMAT_VERSION,
    ...header,
    seen: Object.fromEntries(seen),
  };
  return new TextEncoder().encode(JSON.stringify(json));
};

/**
 * Parses and validates the header of a backup.
 *
 * @throws ReplicaError `backup_damaged`, or `backup_unsupported` for another format version.
 */
export const decodeHeader = (bytes: Uint8Array): BackupHeader => {
  const json = parsed(bytes);
  if (json.version !== BACKUP_VERSION) throw backupUnsupported("It has backup version", json.version, BACKUP_VERSION);
  if (json.databaseFormat !== FORMAT_VERSION)
    throw backupUnsupported("It has database format", json.databaseFormat, FORMAT_VERSION);
  if (!isWhole(json)) throw backupDamaged("its header is incomplete");
  const { createdAtMicros, software, domainUuid, serverUuid, origin, identity, totals, seen } = json;
  const servers = Object.entries(seen) as [ServerUuid, number][];
  return {
    createdAtMicros,
    software,
    domainUuid,
    serverUuid,
    ...(typeof origin === "string" && { origin }),
    ...(identity && { identity }),
    totals,
    seen: new Map(servers),
  };
};

const parsed = (bytes: Uint8Array): Partial<HeaderJson> => {
  try {
    return Object(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    throw backupDamaged("its header is not JSON");
  }
};

const isWhole = (json: Partial<HeaderJson>): json is HeaderJson => {
  const { createdAtMicros, software, domainUuid, serverUuid, totals, seen } = json;
  const uuids = [domainUuid, serverUuid, ...Object.keys(Object(seen))];
  const numbers = [createdAtMicros, totals?.liveEntries, totals?.tombstones, totals?.recordBytes];
  return (
    typeof software === "string" &&
    Object.values(Object(json.identity)).every((file) => typeof file === "string") &&
    typeof seen === "object" &&
    seen !== null &&
    uuids.every((uuid) => typeof uuid === "string" && parseUuid(uuid) === uuid) &&
    [...numbers, ...Object.values(Object(seen))].every(Number.isSafeInteger)
  );
};

const backupUnsupported = (what: string, format: unknown, readable: number): ReplicaError => {
  const isNewer = Number(format) > readable;
  const whose = isNewer ? "The backup was made by a newer version" : "The backup is older than the first release";
  const remedy = isNewer
    ? "Restore it with the version that made it, or a later one"
    : "Restore it with the version that made it";
  return new ReplicaError(
    "backup_unsupported",
    `${whose}. ${what} ${format}, but this version reads ${readable}. ${remedy}.`,
  );
};
