import { stat } from "node:fs/promises";
import type { PartnerSet } from "@concordat/cluster/node";
import type { Config } from "@concordat/config";
import {
  type CertificateExchange,
  hasReplica,
  openReplica,
  openUnmaintained,
  type Replica,
  setRetention,
  whenDamaged,
} from "@concordat/replica";
import { StorageError } from "@concordat/storage";
import { ensureDirectory } from "@concordat/storage/durable-files";
import type { Logger } from "../log/logger.js";
import { replicaLog, type TellOfLink } from "../log/replica-log.js";
import { SOFTWARE } from "../version.js";
import { copyOfDatabase, isReadOnly } from "./database-copy.js";
import type { DiscardedFiles } from "./discarded-files.js";
import type { DiskSpace } from "./disk-space.js";
import { keepDiscarded } from "./keep-discarded.js";
import { liveSettings } from "./live-settings.js";
import { hasNewClusterMark, removeNewClusterMark } from "./new-cluster-mark.js";
import { allowingNetworkDisk, nodeStorage } from "./node-storage.js";
import { retentionRules } from "./retention-rules.js";
import { type ObserveCommit, timedStorage } from "./timed-storage.js";

export interface NodeReplicaOptions {
  readonly config: Config;
  readonly partners: PartnerSet;
  readonly certificates: CertificateExchange | undefined;
  readonly logger: Logger;
  readonly metrics: { readonly observeCommit: ObserveCommit };
  readonly discardedFiles: DiscardedFiles;
  readonly room: DiskSpace;
  readonly tellOfLink: TellOfLink;
  /** Called when the storage can no longer accept writes. */
  readonly onStorageLost: (error: StorageError) => void;
}

/**
 * Opens the daemon's replica. Entries that a refresh or restore discards are saved to files in the database directory.
 */
export const openNodeReplica = async ({
  config,
  partners,
  certificates,
  logger,
  metrics,
  discardedFiles,
  room,
  tellOfLink,
  onStorageLost,
}: NodeReplicaOptions): Promise<Replica> => {
  const { dbPath, attributes, replication } = config;
  const retention = await retentionRules(config);
  await ensureDirectory(dbPath);
  const isMarked = await hasNewClusterMark(dbPath);
  // A restore may have created the database after `init` was run. That database keeps the history setting of the
  // cluster that it came from.
  const isNewCluster = isMarked && !(await hasReplica(await nodeStorage(config)));
  const replica = await openReplica({
    storage: timedStorage(await nodeStorage(config), (seconds, error, batch) => {
      metrics.observeCommit(seconds, error);
      if (batch) room.note(batch, error);
      // The replica reports damage itself, and only if it affects the database that is being served.
      if (error instanceof StorageError && error.isFinal && !error.isDamage) onStorageLost(error);
    }),
    attributes,
    rules: "domain",
    partners: partners.replace(replication?.partners ?? []),
    ...liveSettings(config),
    area: config.areaAttribute,
    searchIndexBytesMax: config.searchIndexBytesMax,
    ...(replication && { uniqueConflict: replication.uniqueConflict, writerBudget: replication.writerBudget }),
    ...(certificates && { certificates }),
    software: SOFTWARE,
    remedies: "commands",
    log: replicaLog(logger, tellOfLink),
    onDiscard: keepDiscarded(discardedFiles, logger),
  });
  void whenDamaged(replica).then(onStorageLost);
  // Do not pass the `history` option to `openReplica`, because that would also turn history on in any cluster that this
  // node joins later.
  if (isNewCluster && !config.readOnly)
    await replica.setHistory({ enabled: true }).catch(async (error: unknown) => {
      await replica.close();
      throw error;
    });
  if (isMarked) await removeNewClusterMark(dbPath);
  // Other nodes can change the schema, so a rule that no longer fits it must not prevent this node from starting.
  setRetention(replica, retention);
  return replica;
};

/**
 * Opens the replica of a stopped node, without starting replication. Returns `undefined` if there is no database yet,
 * and throws `storage_locked` if the node is running. A database of an earlier version is converted only with
 * `converts`.
 */
export const openStoppedReplica = async (config: Config, { converts = false } = {}): Promise<Replica | undefined> => {
  const { attributes, dbPath, replication, storage: kept } = config;
  if (!(await isDirectory(dbPath))) return undefined;
  const copy = kept.type === "lmdb" && (await isReadOnly(dbPath)) ? await copyOfDatabase(dbPath) : undefined;
  try {
    const place = allowingNetworkDisk({ ...config, dbPath: copy?.path ?? dbPath });
    const isThere = await hasReplica(await nodeStorage(place));
    const storage = await nodeStorage(place);
    if (copy !== undefined) {
      const close = storage.close.bind(storage);
      storage.close = () => close().finally(copy.remove);
    }
    if (isThere)
      return await openUnmaintained(
        {
          storage,
          attributes,
          rules: "domain",
          strict: config.strict,
          ...(replication && { uniqueConflict: replication.uniqueConflict, writerBudget: replication.writerBudget }),
        },
        { converts },
      );
    await copy?.remove();
    return undefined;
  } catch (error) {
    await copy?.remove();
    throw error;
  }
};

const isDirectory = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isDirectory() ?? false;
