import { readdir, readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import {
  clusterSettingsPath,
  learnedCertificatesPath,
  membershipPath,
  replicationOf,
  sitesPath,
} from "@concordat/cluster/files";
import type { Config } from "@concordat/config";
import { Problem } from "@concordat/http-api";
import { identityFilePath, successorFilePath } from "@concordat/identity";
import type { BackupHeader, BackupOptions } from "@concordat/replica";
import { ensureDirectory } from "@concordat/storage/durable-files";
import { CommandError, codeOf } from "@concordat/system";
import { writeWholeFile } from "@concordat/system/files";

/*
 * A node's identity consists of its private keys, its membership and its API tokens. A backup can include these files,
 * so that another machine can replace the node without reconfiguring any other member.
 */

type IdentityFiles = NonNullable<BackupHeader["identity"]>;

/**
 * The paths are relative to `db_path`. The membership file comes last, so that an interrupted restore can be run again.
 */
const FILES = [
  identityFilePath,
  successorFilePath,
  learnedCertificatesPath,
  clusterSettingsPath,
  sitesPath,
  membershipPath,
].map((pathIn) => pathIn(""));

/** The file names come from a backup, so the pattern must not allow a path that escapes the directory. */
const TOKEN_FILE = /^tokens\/\w[\w.-]*\.json$/;

/**
 * Returns the options for a backup that includes the identity of the node whose files are in `dbPath`.
 *
 * @internal
 */
export const identityBackupOptions = async (dbPath: string, origin: string | undefined): Promise<BackupOptions> => {
  const tokens = (await readdir(join(dbPath, "tokens")).catch(ignoreMissing)) ?? [];
  const identity: Record<string, string> = {};
  for (const name of [...tokens.map((file) => `tokens/${file}`).filter((file) => TOKEN_FILE.test(file)), ...FILES]) {
    const content = await readIfPresent(join(dbPath, name));
    if (content !== undefined) identity[name] = content;
  }
  return { identity, origin };
};

/** Like `identityBackupOptions`, but throws if a node that is replicating no longer has its key file. */
export const runningIdentityBackup = async (dbPath: string, origin: string | undefined): Promise<BackupOptions> => {
  const options = await identityBackupOptions(dbPath, origin);
  if (origin === undefined || options.identity?.[identityFilePath("")] !== undefined) return options;
  throw new Problem(
    "storage_failed",
    `The backup cannot include the identity, because ${identityFilePath(dbPath)} is missing. Put the file back, or make a backup without the identity.`,
  );
};

/**
 * Checks that the node configured in `config` can adopt the identity in a backup, and returns the identity files. It
 * changes nothing.
 *
 * @throws CommandError if the backup has no identity, the node has a different origin, or the node is already a member.
 * @internal
 */
export const identityToRestore = async (config: Config, { identity, origin }: BackupHeader): Promise<IdentityFiles> => {
  if (identity === undefined) {
    throw new CommandError("This backup does not include the node's identity. Nothing was restored.", {
      remedy: "Restore it without --with-identity, or use a backup made by `concordat backup --with-identity`.",
    });
  }
  const unknown = Object.keys(identity).find((name) => !FILES.includes(name) && !TOKEN_FILE.test(name));
  if (unknown !== undefined) {
    throw new CommandError(`The backup includes an unknown file, ${JSON.stringify(unknown)}. Nothing was restored.`, {
      code: "newer_format",
      remedy: "Restore it with the version of Concordat that made it.",
    });
  }
  const configured = origin === undefined ? undefined : replicationOf(config).origin.text;
  if (configured !== origin) {
    throw new CommandError(`This is a backup of ${origin}, but this node is ${configured}. Nothing was restored.`, {
      remedy: `The other members know this node as ${origin}. Set that origin in server.toml, and run the command again.`,
    });
  }
  if ((await readIfPresent(membershipPath(config.dbPath))) !== undefined) {
    throw new CommandError("This node is already a member of a cluster. Nothing was restored.", {
      remedy: "To keep its membership, restore without --with-identity. Otherwise, restore into an empty db_path.",
    });
  }
  return identity;
};

/**
 * Installs `identity` as the identity of the stopped node in `dbPath`. If the node had a different private key, that
 * key is kept with the suffix `.replaced`.
 *
 * @internal
 */
export const writeIdentityFiles = async (dbPath: string, identity: IdentityFiles): Promise<void> => {
  const former = await readIfPresent(identityFilePath(dbPath));
  if (former !== undefined && former !== identity[identityFilePath("")])
    await writePrivate(`${identityFilePath(dbPath)}.replaced`, former);
  for (const name of [...Object.keys(identity).filter((one) => TOKEN_FILE.test(one)), ...FILES]) {
    const content = identity[name];
    if (content === undefined) await rm(join(dbPath, name), { force: true });
    else await writePrivate(join(dbPath, name), content);
  }
};

const writePrivate = async (path: string, content: string): Promise<void> => {
  await ensureDirectory(dirname(path));
  await writeWholeFile(path, { force: true }, (append) => append(new TextEncoder().encode(content)));
};

const readIfPresent = (path: string): Promise<string | undefined> => readFile(path, "utf8").catch(ignoreMissing);

const ignoreMissing = (error: unknown): undefined => {
  if (codeOf(error) !== "ENOENT") throw error;
  return undefined;
};
