import { readFile, rm } from "node:fs/promises";
import { connect } from "node:net";
import { basename, dirname, join, resolve } from "node:path";
import { type Config, parseConfig } from "@concordat/config";
import { writeWholeFile } from "@concordat/system/files";
import { homeFor } from "./config-file.js";

/**
 * Keeps a copy of `file` while a node runs with it. Commands find the node by this copy, whatever the file says by now.
 * Returns what removes it. Without a place that can be written to, commands depend on the file.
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

/** The configuration of the node that was started with `file`; `undefined` unless that node runs. */
export const readRunningConfig = async (file: string): Promise<Config | undefined> => {
  for (const path of [besideFile(file), inDatabase(file, await databaseNamedIn(file))]) {
    const bytes = await readFile(path).catch(() => undefined);
    if (bytes === undefined) continue;
    const directory = dirname(resolve(file));
    const read = parseConfig(bytes, { file, directory, environment: process.env, ...homeFor(directory) });
    // A node that was killed leaves its copy behind.
    if (read.ok && (await answers(read.config.adminBindPath))) return read.config;
  }
  return undefined;
};

const besideFile = (file: string): string => join(dirname(resolve(file)), `.${basename(file)}.running`);

/** For a configuration in a folder that the node may not write to, as /etc. */
const inDatabase = (file: string, dbPath: string): string => join(dbPath, `.${basename(file)}.running`);

/** The file may be no TOML any more. */
const databaseNamedIn = async (file: string): Promise<string> => {
  const text = await readFile(file, "utf8").catch(() => "");
  const [, , named = "data"] = /^\s*db_path\s*=\s*(["'])(.+?)\1/m.exec(text) ?? [];
  return resolve(dirname(resolve(file)), process.env.CONCORDAT_DB_PATH || named);
};

const answers = (path: string): Promise<boolean> =>
  new Promise((done) => {
    const socket = connect(path);
    const end = (isThere: boolean): void => {
      socket.destroy();
      done(isThere);
    };
    socket.once("connect", () => end(true)).once("error", () => end(false));
  });
