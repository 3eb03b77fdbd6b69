import type { Config, ReplicationConfig, SyncConfig } from "@concordat/config";

/**
 * Returns the effective configuration after a reload. It uses the values from `file`, except for settings that need a
 * restart.
 */
export const configAfterReload = (running: Config, file: Config): Config => {
  const { dbPath, adminBindPath, areaAttribute, bindAddress, searchIndexBytesMax, storage } = running;
  return {
    ...file,
    dbPath,
    adminBindPath,
    areaAttribute,
    bindAddress,
    searchIndexBytesMax,
    storage,
    // Renewed certificate files apply immediately. Turning TLS on or off needs a restart.
    api: { ...file.api, tls: running.api.tls && (file.api.tls ?? running.api.tls) },
    sync: running.sync && syncAfterReload(running.sync, file.sync),
    replication: running.replication && replicationAfterReload(running.replication, file.replication),
  };
};

const syncAfterReload = (running: SyncConfig, file: SyncConfig = running): SyncConfig => ({
  ...file,
  bindAddress: running.bindAddress,
  tls: running.tls && (file.tls ?? running.tls),
});

const replicationAfterReload = (running: ReplicationConfig, file: ReplicationConfig | undefined): ReplicationConfig => {
  if (file === undefined) return { ...running, partners: [] };
  const { bindAddress, uniqueConflict } = running;
  return { ...file, bindAddress, uniqueConflict };
};
