import type { Command } from "@commander-js/extra-typings";
import type { Daemon, DaemonAddresses, Logger } from "@concordat/daemon";
import { loadConfig } from "@concordat/daemon/files";
import type { StorageError } from "@concordat/storage";
import { EXIT_CODE, type ExitCode } from "@concordat/system";
import { outliveReaders } from "../terminal/standard-output.js";
import { declareRootNeeds, defineCommand } from "./command-context.js";
import { limitHeapGrowth } from "./heap-growth.js";
import { serverSignals } from "./server-signals.js";

interface ServerOptions {
  readonly onServerReady?: (() => void) | undefined;
}

export const addServer = (program: Command, { onServerReady }: ServerOptions): void => {
  const command = program
    .command("server")
    .description(
      "Run the node until stopped by `concordat stop`, SIGTERM or SIGINT. SIGHUP reloads the configuration.",
    );
  let isConfigured = false;
  command.hook("preAction", () => {
    // Reading the configuration can block. Nothing is open yet, so a stop signal ends the process immediately.
    void serverSignals().stopped.then(() => isConfigured || process.exit(EXIT_CODE.ok));
  });
  declareRootNeeds(command, () => ({ isServing: true, logsWarning: true }));
  defineCommand(command, "concordat server -c server.toml", async ({ terminal, file, privileges }) => {
    const signals = serverSignals();
    const config = await loadConfig(file);
    isConfigured = true;
    const { createLogger, logConsoleOutput, startDaemon, tellReady, tellStopping } = await import("@concordat/daemon");
    const logger = createLogger(config.logLevel);
    outliveReaders();
    exitOnUncaught(logger);
    logConsoleOutput(logger);
    signals.onSecondStop = (signal) => {
      logger.warn({ event: "server_killed", signal }, "received a second stop signal, exiting immediately");
      process.exit(EXIT_CODE.failed);
    };
    const daemon = await startDaemon({ config, file, logger });
    if (privileges.warning) logger.warn({ event: "config_caution", about: "root" }, privileges.warning);
    signals.onReload(
      () =>
        void daemon
          .reload()
          .catch((err: unknown) => logger.error({ event: "reload_failed", err }, "failed to reload the configuration")),
    );

    logger.info({ event: "server_ready", ...daemon.addresses }, "serving");
    // Do not await this write, because nothing may be reading stdout.
    void terminal.print(
      terminal.json ? JSON.stringify({ ready: true, ...daemon.addresses }) : readyLine(daemon.addresses),
    );
    void tellReady(logger);
    onServerReady?.();
    void limitHeapGrowth();
    const exitCode = await Promise.race([
      signals.stopped.then((signal) => logStopSignal(logger, signal)),
      daemon.stopRequested.then(() => logStopRequest(logger)),
      daemon.storageLost.then((error) => logStorageLost(logger, error)),
    ]);
    void tellStopping(logger);
    await stop(daemon, logger);
    return process.exit(exitCode);
  });
};

const logStopSignal = (logger: Logger, signal: NodeJS.Signals): ExitCode => {
  logger.info({ event: "server_stopping", signal }, "shutting down (send the signal again to exit immediately)");
  return EXIT_CODE.ok;
};

const logStopRequest = (logger: Logger): ExitCode => {
  logger.info({ event: "server_stopping" }, "shutting down at the request of concordat stop");
  return EXIT_CODE.ok;
};

/**
 * Logs that the storage has failed, and returns the exit code. The supervisor then restarts the node, while other nodes
 * serve the same data (packages/storage-lmdb/src/README.md).
 */
const logStorageLost = (logger: Logger, { code, message }: StorageError): ExitCode => {
  logger.fatal(
    { event: "storage_failed", code },
    `shutting down because the storage cannot accept writes until a restart: ${message}`,
  );
  return EXIT_CODE.failed;
};

/**
 * Formats a line such as `ready replication=127.0.0.1:8444 admin=/…/concordat.sock`. Scripts wait for its first word.
 */
const readyLine = (addresses: DaemonAddresses): string =>
  ["ready", ...Object.entries(addresses).map(([name, address]) => `${name}=${address}`)].join(" ");

/**
 * This timeout is longer than the daemon's grace period for running requests, and shorter than a service manager's stop
 * timeout.
 */
const STOP_TIMEOUT_MS = 20_000;

const stop = async (daemon: Daemon, logger: Logger): Promise<void> => {
  const timer = setTimeout(() => {
    logger.fatal({ event: "stop_timeout" }, "shutdown timed out, exiting now (committed data is safe)");
    process.exit(EXIT_CODE.failed);
  }, STOP_TIMEOUT_MS);
  await daemon.close();
  clearTimeout(timer);
  logger.info({ event: "server_stopped" }, "stopped");
};

/**
 * Exits on an uncaught error. This is safe because acknowledged changes are durable and a supervisor restarts the node.
 */
const exitOnUncaught = (logger: Logger): void => {
  const onUncaught = (err: unknown): void => {
    logger.fatal({ event: "uncaught_error", err }, "exiting because of an unexpected error");
    process.exit(EXIT_CODE.failed);
  };
  process.on("uncaughtException", onUncaught);
  process.on("unhandledRejection", onUncaught);
};
