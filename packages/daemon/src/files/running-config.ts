import { readFile, rm } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import type { Config } from "@concordat/config";
import { writeWholeFile } from "@concordat/system/files";
import { readInput } from "@concordat/system/internal";
import { isDaemonListening } from "@concordat/system/sockets";
import { configAfterReload } from "./config-after-reload.js";
import { parseConfigFile } from "./config-file.js";

/** The copies of a running node's configuration file. Neither method rejects. */
export interface RunningConfig {
  /** Stores the content that a reload has applied. */
  reloaded(bytes: Uint8Array): Promise<void>;
  remove(): Promise<void>;
}

/**
 * Keeps copies of the configuration file while the node is running, so that commands can find the node even after the
 * file is edited. The copy from the start has the settings that need a restart, and the copy from the last reload has
 * the others. If no location is writable, commands rely on the original file.
 */
export const keepRunningConfig = async (
  file: string,
  dbPath: string,
  started: Uint8Array,
): Promise<RunningConfig | undefined> => {
  for (const path of [runningCopyBeside(file), inDatabase(file, dbPath)]) {
    const remove = async (): Promise<void> => {
      for (const copy of [path, reloadedCopy(path)]) await rm(copy, { force: true }).catch(() => undefined);
    };
    await remove();
    if (!(await writeCopy(path, started))) continue;
    const reloaded = async (bytes: Uint8Array): Promise<void> => {
      // Commands must not fall back on settings that the reload has replaced.
      if (!(await writeCopy(reloadedCopy(path), bytes))) await remove();
    };
    return { reloaded, remove };
  }
  return undefined;
};

/** Returns the configuration of the node that was started with `file`, or `undefined` if that node is not running. */
export const readRunningConfig = async (file: string): Promise<Config | undefined> => {
  const readCopy = async (path: string) => {
    const bytes = await readFile(path).catch(() => undefined);
    return bytes && parseConfigFile(file, bytes);
  };
  const text = await readInput(file).then(String, () => "");
  for (const path of [runningCopyBeside(file), inDatabase(file, databaseNamedIn(file, text))]) {
    const started = await readCopy(path);
    // Check the socket, because a node that was killed leaves its copies behind.
    if (!started?.ok || !(await isDaemonListening(started.config.adminBindPath).catch(() => false))) continue;
    const reloaded = (await readCopy(reloadedCopy(path))) ?? started;
    if (reloaded.ok) return configAfterReload(started.config, reloaded.config);
  }
  return undefined;
};

const writeCopy = (path: string, bytes: Uint8Array): Promise<boolean> =>
  writeWholeFile(path, { force: true }, (append) => append(bytes)).then(
    () => true,
    () => false,
  );

const reloadedCopy = (path: string): string => `${path}.reloaded`;

/** Returns the usual location of the copy, next to the configuration file. */
export const runningCopyBeside = (file: string): string => join(dirname(resolve(file)), `.${basename(file)}.running`);

/** The fallback location, for a configuration file in a directory that the node cannot write to, such as /etc. */
const inDatabase = (file: string, dbPath: string): string => join(dbPath, `.${basename(file)}.running`);

/** Extracts `db_path` with a regular expression, because the file may no longer be valid TOML. */
export const databaseNamedIn = (file: string, text: string): string => {
  const [, , named = "data"] = /^\s*db_path\s*=\s*(["'])(.+?)\1/m.exec(text) ?? [];
  return resolve(dirname(resolve(file)), process.env.CONCORDAT_DB_PATH || named);
};
