import { resolve } from "node:path";

/** Returns the absolute path to pass to commands with `-c`, or `undefined` for the default configuration file. */
export const namedFile = (file: string): string | undefined => (file === "server.toml" ? undefined : resolve(file));
