/// <reference path="./pgpass.d.ts" />
import { existsSync, readFileSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { join } from "node:path";
import { emitWarning, env } from "node:process";
import { getCACertificates } from "node:tls";
import pgpass from "pgpass";

/** Returns a libpq environment variable such as `PGHOST`, or `undefined` if it is unset or empty. */
export const variable = (name: `PG${string}`): string | undefined => env[name] || undefined;

/**
 * Returns the operating system user, which is the default if neither the URL nor an environment variable specifies a
 * user.
 */
export const userName = (): string | undefined => {
  try {
    return userInfo().username;
  } catch {
    // A container may run as a user without a name.
    return undefined;
  }
};

/** Returns the path of one of libpq's default files, such as `~/.postgresql/root.crt`, if that file exists. */
export const defaultFile = (name: string): string | undefined => {
  try {
    const path = env.APPDATA ? join(env.APPDATA, "postgresql", name) : join(homedir(), ".postgresql", name);
    return existsSync(path) ? path : undefined;
  } catch {
    // A container may run as a user without a home directory.
    return undefined;
  }
};

/** Returns the certificates in the operating system's trust store. */
export const systemCertificates = (): string[] => getCACertificates("system");

/** Looks up a connection's password in `~/.pgpass`, or in the file that `PGPASSFILE` names. */
export const passwordInFile = (connection: object): Promise<string | undefined> =>
  new Promise((resolve) => pgpass(connection, resolve));

export const readText = (path: string): string => readFileSync(path, "utf8");

/** Returns the standard directories that contain a local server's Unix socket for `port`. */
export const socketFolders = (port: number): readonly string[] =>
  ["/var/run/postgresql", "/tmp"].filter((folder) => existsSync(`${folder}/.s.PGSQL.${port}`));

export const warn = (message: string): void => emitWarning(message);
