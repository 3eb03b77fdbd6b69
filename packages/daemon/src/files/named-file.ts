import { resolve } from "node:path";

const DEFAULT_FILE = "server.toml";

/**
 * Returns the absolute path to pass to commands with `-c`, or `undefined` for the default configuration file. That file
 * needs `-c` too if `CONCORDAT_CONFIG` names another file.
 */
export const namedFile = (file: string, environment: NodeJS.ProcessEnv = process.env): string | undefined =>
  file === DEFAULT_FILE && (environment.CONCORDAT_CONFIG || DEFAULT_FILE) === DEFAULT_FILE ? undefined : resolve(file);
