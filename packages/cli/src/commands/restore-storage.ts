import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Config } from "@concordat/config";
import { CommandError } from "@concordat/system";
import { usageError } from "../terminal/usage-error.js";
import type { CommandContext } from "./command-context.js";

/**
 * Returns a context whose storage is the PostgreSQL database of a stopped application. Only the application's code
 * knows its storage, so a data directory otherwise implies LMDB.
 */
export const withPostgres = (context: CommandContext, url: string, isRunning: boolean): CommandContext => {
  if (!context.isApplication)
    throw usageError(
      `--postgres needs the data directory of an application, but ${context.file} is a configuration file.`,
      "Omit the option. A daemon uses the [storage] section of that file.",
    );
  // The URL is not repeated, because it may contain a password.
  if (!/^(postgres(ql)?:\/\/.|\s*\w+\s*=)/.test(url))
    throw usageError(
      "The value of --postgres is not a PostgreSQL connection URL.",
      "Pass the URL that the application passes to postgresStorage(), such as postgres://user@host/database.",
    );
  if (isRunning)
    throw new CommandError("The application is running, and chooses its storage itself. Nothing was restored.", {
      code: "daemon_already_running",
      remedy: "Omit --postgres, or stop the application.",
    });
  const storage = { type: "postgres", url, sqlEntries: false } as const;
  return { ...context, loadConfig: async () => ({ ...(await context.loadConfig()), storage }) };
};

/** Says which storage the restore of a stopped node has written. */
export const describeStorage = ({ dbPath, storage }: Config, isApplication: boolean): string => {
  if (storage.type === "memory") return "The node keeps its data in memory, so it will start empty again.";
  if (storage.type === "lmdb") {
    const written = `Wrote the LMDB database in ${dbPath}.`;
    return isApplication
      ? `${written} An application on PostgreSQL does not read it. To replace that application's data, restore again with --postgres URL, and without --with-identity.`
      : written;
  }
  return isApplication && existsSync(join(dbPath, "CURRENT"))
    ? `Wrote the PostgreSQL database. ${dbPath} also has an LMDB database, which commands would use while the application is stopped. Delete CURRENT and everything named db-* there.`
    : "Wrote the PostgreSQL database.";
};
