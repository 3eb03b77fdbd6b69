import { replicationOf } from "@concordat/daemon/files";
import type { DaemonClient } from "../client/daemon-client.js";
import { DaemonProblem } from "../client/problem-of.js";
import { type CommandContext, isNotRunning } from "./command-context.js";

/** Like `withDaemon`, but throws a descriptive `CommandError` if the configuration has no `[replication]` section. */
export const withMembers = async <T>(
  { isApplication, loadConfig, withDaemon }: CommandContext,
  work: (daemon: DaemonClient) => Promise<T>,
): Promise<T> => {
  try {
    return await withDaemon(work);
  } catch (error) {
    const hasNoSuchRoute = error instanceof DaemonProblem && error.code === "route_not_found";
    if (hasNoSuchRoute || (isNotRunning(error) && !isApplication)) replicationOf(await loadConfig());
    throw error;
  }
};
