import { join } from "node:path";
import { CommandError, codeOf, describeFailure, EXIT_CODE } from "@concordat/system";

const USE_PROCESS_MANAGER = "Start and stop the application in the usual way.";
const USE_OPTIONS = "An application has no configuration file. Change the options in its code, and restart it.";
const USE_SERVE = "In the application, read the property `certificate` of the result of serve().";

/** The commands that need a daemon, each with what to do in an application instead. */
const DAEMON_COMMANDS: Readonly<Record<string, string>> = {
  init: "To create a daemon, pass the path of a new configuration file to --config.",
  server: USE_PROCESS_MANAGER,
  stop: USE_PROCESS_MANAGER,
  configtest: USE_OPTIONS,
  reload: USE_OPTIONS,
  token: "An application authenticates its own users, and has no access tokens.",
  join: "In the application, call members.join(token) on the result of serve().",
  conformance: "Pass the configuration file of a scratch node to --config.",
  "show-replication-certificate": USE_SERVE,
  "show-replication-certificate-metadata": USE_SERVE,
};

/** Rejects a command, such as `concordat token list`, that cannot work with an application's data directory. */
export const expectApplicationCommand = (command: string, directory: string): void => {
  const [, name = ""] = command.split(" ");
  const remedy = DAEMON_COMMANDS[name];
  if (remedy === undefined) return;
  throw new CommandError(
    `\`${command}\` needs a daemon and its configuration file, but ${directory} is a data directory.`,
    {
      exitCode: EXIT_CODE.badConfiguration,
      code: "needs_daemon",
      remedy,
    },
  );
};

/** Replaces the errors that have another cause in an application than in a daemon. */
export const explainForApplication = async (error: unknown, directory: string): Promise<unknown> => {
  const code = codeOf(error);
  if (code === "replication_not_configured") return notServed(error);
  if (code === "no_database") return withoutLmdb(error);
  if (code !== "daemon_not_running" && code !== "storage_locked") return error;
  const { checkAdminSocket } = await import("@concordat/daemon/internal");
  const obstacle = await checkAdminSocket(join(directory, "concordat.sock")).catch((cause: unknown) => cause);
  if (!(obstacle instanceof CommandError && obstacle.code === "admin_directory_writable")) return error;
  return new CommandError(`The application cannot accept commands. ${obstacle.message}`, {
    exitCode: describeFailure(error).exitCode,
    relayedCode: code,
    remedy: `${obstacle.remedy}\nThen restart the application.`,
    cause: error,
  });
};

const withoutLmdb = (cause: unknown): CommandError => {
  const { exitCode, message, remedy } = describeFailure(cause);
  return new CommandError(message, {
    exitCode,
    code: "no_database",
    remedy:
      remedy ??
      "If the application stores its data elsewhere, such as in PostgreSQL, start the application, and run the command again.",
    cause,
  });
};

const notServed = (cause: unknown): CommandError =>
  new CommandError("This command needs a running application that has called serve().", {
    exitCode: EXIT_CODE.badConfiguration,
    code: "replication_not_configured",
    remedy:
      "Pass this option to sharedReplica(), and start the application: onOpen: (db) => serve(db, { directory, origin })",
    cause,
  });
