import { readdir } from "node:fs/promises";
import { isSubstitute, type MemberRecord, readMemberFile } from "@concordat/cluster/internal";
import { type Config, isCaller } from "@concordat/config";
import { identityFilePath } from "@concordat/identity";
import { hasReplica } from "@concordat/replica";
import { codeOf } from "@concordat/system";
import { memberFileOf } from "../files/member-file-path.js";
import { openStoppedReplica } from "./node-replica.js";
import { nodeStorage } from "./node-storage.js";

/**
 * Reads the member file next to the configuration file. A node that stores its data in memory always starts empty.
 *
 * @internal
 */
export const readMember = async (file: string, { replication, storage }: Config): Promise<MemberRecord | undefined> => {
  if (storage.type === "memory") return undefined;
  const { origin } = replication ?? {};
  return readMemberFile(memberFileOf(file), origin && !isCaller(origin) ? origin.text : undefined);
};

/**
 * Returns what a member's storage lacks, as a sentence, or `undefined` if the node may start. It creates nothing in
 * `db_path`, which may be an empty mount point.
 *
 * An operator who removes only the LMDB files, and leaves the identity, is repairing or rebuilding the node. A
 * PostgreSQL database lives elsewhere, so it can disappear by accident.
 */
export const findMissingData = async (config: Config): Promise<string | undefined> => {
  const { dbPath, replication, storage } = config;
  // The start reports any other error.
  const names = await readdir(dbPath).catch((error: unknown) => (codeOf(error) === "ENOENT" ? [] : undefined));
  const isTrace = (name: string): boolean => name === identityFilePath("") || /^(CURRENT$|db-)/.test(name);
  const needsFiles = storage.type === "lmdb" || replication !== undefined;
  if (needsFiles && names?.some(isTrace) === false) return missingDataMessage(`${dbPath} does not have its data`);
  const isEmpty = storage.type === "postgres" && !(await hasReplica(await nodeStorage(config)).catch(ignoreLock));
  return isEmpty ? missingDataMessage("its PostgreSQL database is empty") : undefined;
};

/**
 * Returns why a stopped node would not start without its data, or `undefined` if the node would start.
 *
 * @param config the configuration, including the partners from the membership.
 * @internal
 */
export const explainMissingData = async (file: string, config: Config): Promise<string | undefined> => {
  const member = await readMember(file, config);
  if (member === undefined) return undefined;
  const missing = await findMissingData(config);
  if (missing !== undefined || config.replication?.partners.length) return missing;
  const replica = await openStoppedReplica(config);
  const isNew = replica === undefined || isSubstitute(replica, member);
  await replica?.close();
  return isNew ? missingDataMessage() : undefined;
};

export const missingDataMessage = (cause = "its storage has only a new database"): string =>
  `This node belongs to a cluster, but ${cause}.`;

/** A database that another daemon has open is not missing. */
const ignoreLock = (error: unknown): true => {
  if (codeOf(error) !== "storage_locked") throw error;
  return true;
};
