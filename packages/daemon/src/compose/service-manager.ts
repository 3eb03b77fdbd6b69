import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Logger } from "../log/logger.js";

const NOTIFY_TIMEOUT_MS = 5_000;

/**
 * Tells systemd that the node is ready, if the unit sets `Type=notify`. This runs `systemd-notify` because Node.js has
 * no Unix datagram sockets, so the unit also needs `NotifyAccess=all`.
 */
export const tellReady = (logger: Logger): Promise<void> => notify("READY=1", logger);

/** Tells systemd that the node is shutting down, if the unit sets `Type=notify`. */
export const tellStopping = (logger: Logger): Promise<void> => notify("STOPPING=1", logger);

const notify = async (state: string, logger: Logger): Promise<void> => {
  if (!process.env.NOTIFY_SOCKET) return;
  try {
    await promisify(execFile)("systemd-notify", [state], { timeout: NOTIFY_TIMEOUT_MS });
  } catch (err) {
    logger.warn(
      { event: "service_not_notified", err },
      "failed to notify systemd; install systemd-notify, or set Type=exec in the unit",
    );
  }
};
