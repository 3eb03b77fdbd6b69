import { existsSync } from "node:fs";
import type { Config } from "@concordat/config";
import { openUnmaintained, type Replica, salvagedCopy } from "@concordat/replica";
import { CommandError } from "@concordat/system";
import { streamInput } from "@concordat/system/internal";
import { copyOfDatabase, isReadOnly } from "./database-copy.js";
import { allowingNetworkDisk, nodeStorage } from "./node-storage.js";

/**
 * Opens the readable entries of a node's database in a temporary directory, which is deleted when the replica closes.
 *
 * @param isRunning whether a daemon has the database open. That daemon must be waiting for a repair, and so not writing.
 * @param backupFiles the backups of other nodes, whose entries are merged into the result.
 * @internal
 */
export const openSalvagedReplica = async (
  config: Config,
  isRunning: boolean,
  backupFiles: readonly string[] = [],
): Promise<Replica> => {
  const { attributes, dbPath, storage: kept } = config;
  if (kept.type !== "lmdb")
    throw new CommandError(`Only the embedded storage can be salvaged, but this node uses ${kept.type}.`, {
      code: "unsupported",
    });
  const missing = new CommandError(`There is no database in ${dbPath}.`, { code: "no_database" });
  if (!existsSync(dbPath)) throw missing;
  // The directory cannot be locked in either case.
  const files = isRunning || (await isReadOnly(dbPath)) ? await copyOfDatabase(dbPath) : undefined;
  const storage = await salvagedCopy(
    await nodeStorage(allowingNetworkDisk({ ...config, dbPath: files?.path ?? dbPath })),
    backupFiles.map(readLazily),
  ).finally(files?.remove);
  if (storage === undefined) throw missing;
  return openUnmaintained({ storage, attributes, rules: "domain", readOnly: true }, { converts: true });
};

/** Opens the file only when it is read, because a cluster can have more sites than a process has file descriptors. */
async function* readLazily(file: string): AsyncGenerator<Uint8Array> {
  yield* streamInput(file);
}
