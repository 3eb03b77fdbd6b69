import { mkdir, rm, stat, writeFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { type Config, ConfigError, parseConfig, type RenderConfigOptions, renderConfig } from "@concordat/config";
import { CommandError, codeOf, EXIT_CODE } from "@concordat/system";
import { machineOptions } from "./config-file.js";
import { memberFileOf } from "./member-file-path.js";

/**
 * Returns the configuration of a new node, without writing anything.
 *
 * @throws CommandError if the options are invalid or `file` already exists
 */
export const planNewConfig = async (
  file: string,
  options: RenderConfigOptions,
): Promise<{ readonly config: Config; readonly text: string }> => {
  const text = render(options);
  await refuseExisting(file);
  const directory = dirname(resolve(file));
  const parsed = parseConfig(text, { file, directory, ...machineOptions(directory) });
  if (!parsed.ok) {
    throw new CommandError(`Cannot create a node here: ${parsed.errors.map(({ message }) => message).join(" ")}`, {
      remedy:
        "Use a shorter path. --config sets the path of the file, and --db-path sets the directory for the database and its socket.",
    });
  }
  return { config: parsed.config, text };
};

/** Writes the configuration file of a new node, readable only by its owner. Missing directories are created. */
export const writeNewConfig = async (file: string, text: string): Promise<void> => {
  await mkdir(dirname(resolve(file)), { recursive: true });
  await writeFile(file, text, { flag: "wx", mode: 0o600 }).catch((error: unknown) => {
    throw codeOf(error) === "EEXIST" ? existing(file) : error;
  });
  // A member file without a configuration was left by a node that no longer exists.
  await rm(memberFileOf(file), { force: true });
};

const render = (options: RenderConfigOptions): string => {
  try {
    return renderConfig(options);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new CommandError(error.message, { exitCode: EXIT_CODE.usage, relayedCode: error.code, cause: error });
  }
};

const refuseExisting = async (file: string): Promise<void> => {
  const found = await stat(file).catch(() => undefined);
  if (found !== undefined) throw existing(file);
};

const existing = (file: string): CommandError =>
  new CommandError(`${file} already exists. Nothing was changed.`, {
    code: "config_exists",
    remedy: "Edit the existing file, or choose another one with --config.",
  });
