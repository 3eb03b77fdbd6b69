import { readFile, rm } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { type Config, parseConfig } from "@concordat/config";
import { writeWholeFile } from "@concordat/system/files";
import { isDaemonListening } from "@concordat/system/sockets";
import { machineOptions } from "./config-file.js";

/**
 * Keeps a copy of the configuration file while the node is running, so that commands can find the node even after the
 * file is edited. If no location is writable, commands rely on the original file.
 *
 * @returns a function that removes the copy
 */
export const keepRunningConfig = async (file: string, dbPath: string): Promise<() => Promise<void>> => {
  const text = await readFile(file).catch(() => undefined);
  for (const path of text === undefined ? [] : [besideFile(file), inDatabase(file, dbPath)]) {
    const isWritten = await writeWholeFile(path, { force: true }, (append) => append(text as Uint8Array)).then(
      () => true,
      () => false,
    );
    if (isWritten) return () => rm(path, { force: true }).catch(() => undefined);
  }
  return async () => undefined;
};

/** Returns the configuration of the node that was started with `file`, or `undefined` if that node is not running. */
export const readRunningConfig = async (file: string): Promise<Config | undefined> => {
  for (const path of [besideFile(file), inDatabase(file, await databaseNamedIn(file))]) {
    const bytes = await readFile(path).catch(() => undefined);
    if (bytes === undefined) continue;
    const directory = dirname(resolve(file));
    const read = parseConfig(bytes, { file, directory, environment: process.env, ...machineOptions(directory) });
    // Check the socket, because a node that was killed leaves its copy of the configuration file behind.
    if (read.ok && (await isDaemonListening(read.config.adminBindPath).catch(() => false))) return read.config;
  }
  return undefined;
};

const besideFile = (file: string): string => join(dirname(resolve(file)), `.${basename(file)}.running`);

/** The fallback location, for a configuration file in a directory that the node cannot write to, such as /etc. */
const inDatabase = (file: string, dbPath: string): string => join(dbPath, `.${basename(file)}.running`);

/** Extracts `db_path` with a regular expression, because the file may no longer be valid TOML. */
const databaseNamedIn = async (file: string): Promise<string> => {
  const text = await readFile(file, "utf8").catch(() => "");
  const [, , named = "data"] = /^\s*db_path\s*=\s*(["'])(.+?)\1/m.exec(text) ?? [];
  return resolve(dirname(resolve(file)), process.env.CONCORDAT_DB_PATH || named);
};
