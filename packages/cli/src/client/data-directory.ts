import { existsSync, readdirSync, statSync } from "node:fs";
import { extname, resolve } from "node:path";
import { type Config, formatIssue, parseConfig } from "@concordat/config";
import { badConfiguration } from "@concordat/daemon/files";
import { codeOf } from "@concordat/system";

/**
 * The files that identify a data directory. A cold spare has only the token issuer's keys until it is restored. A node
 * whose files were deleted may have written only its records of backups and of other members again.
 */
const DATA_FILE = /^(CURRENT|LOCK|concordat\.sock|(backups|issuer-keys|membership|retention|sightings|sites)\.json)$/;

/**
 * Returns whether `path` is the data directory of an application, which commands accept in place of a configuration
 * file. An empty directory counts, so that a backup can be restored into it.
 */
export const isDataDirectory = (path: string): boolean => {
  // Docker mounts an empty directory in place of a configuration file that does not exist.
  if (path.endsWith(".toml")) return false;
  let isDirectory = false;
  try {
    isDirectory = statSync(path).isDirectory();
    if (!isDirectory) return false;
    // The data directory is often the home directory of the node's user, where every command keeps its code cache.
    const names = readdirSync(path).filter((name) => name !== "lost+found" && name !== ".cache");
    return names.length === 0 || (names.some((name) => DATA_FILE.test(name)) && !names.includes("server.toml"));
  } catch (error) {
    // The attempt to connect will explain that the directory belongs to another user.
    return isDirectory && codeOf(error) === "EACCES";
  }
};

/** Returns whether `path` does not exist, and is written like a directory: without an extension, or with a slash. */
export const isNewDirectory = (path: string): boolean =>
  path !== "" && !existsSync(path) && (extname(path) === "" || /[\\/]$/.test(path));

/** Returns the configuration that a data directory implies. */
export const directoryConfig = (path: string): Config => {
  const options = { file: path, directory: resolve(path), socketPathBytesMax: Number.POSITIVE_INFINITY };
  const result = parseConfig(Buffer.from('db_path = "."'), options);
  if (result.ok) return result.config;
  throw badConfiguration(path, result.errors.map(formatIssue));
};
