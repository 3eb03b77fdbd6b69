import type { InheritedBackups } from "@concordat/cluster/internal";
import type { Replica } from "@concordat/replica";
import { findInheritance, listBackupDuties } from "./backup-duty.js";
import type { BackupRecord } from "./backup-record.js";

/** Describes the backup from which a node has just been restored. */
export interface RestoredBackup {
  /** The origin of the node that made the backup. */
  readonly origin?: string | undefined;
  /** Whether the identity was restored too, so that this node replaces the node that made the backup. */
  readonly withIdentity: boolean;
  /** The public keys of the key file that has decrypted the backup. */
  readonly recipients?: readonly string[] | undefined;
}

/**
 * Lets a node inherit backup settings from the backup that has rebuilt it. A node that has made a backup of its own was
 * only rolled back, and keeps its settings.
 *
 * @internal
 */
export const inheritFromBackup = async (
  replica: Replica,
  record: BackupRecord,
  { origin = "", recipients, withIdentity }: RestoredBackup,
): Promise<InheritedBackups | undefined> => {
  // A new node with a schedule backs up its empty database at once.
  const isRolledBack = record.own && (record.own.entries > 0 || record.own.everyMs === 0);
  if (isRolledBack || !(recipients || withIdentity)) return undefined;
  // The backup does not say which nodes are still members, so only its own node's settings are trusted.
  const heir = {
    replaces: withIdentity ? origin : undefined,
    source: origin,
    isCurrent: (one: string) => one === origin,
  };
  const published = findInheritance(listBackupDuties(replica), heir);
  // The backup's node has published no keys if it ran an earlier version, or was given the keys on the command line.
  return record.inherit(recipients && !published?.recipients ? { ...published, from: origin, recipients } : published);
};
