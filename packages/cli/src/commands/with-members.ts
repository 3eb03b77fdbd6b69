import { replicationOf } from "@concordat/daemon/files";
import type { DaemonClient } from "../client/daemon-client.js";
import { DaemonProblem } from "../client/problem-of.js";
import { type CommandContext, isNotRunning } from "./command-context.js";

/** Like `withDaemon`, but throws a descriptive `CommandError` if the configuration has no `[replication]` section. */
export const withMembers = async <T>(
  { loadConfig, withDaemon }: CommandContext,
  work: (daemon: DaemonClient) => Promise<T>,
): Promise<T> => {
  try {
    return await withDaemon(work);
  } catch (error) {
    const hasNoSuchRoute = error instanceof DaemonProblem && error.status === 404;
    if (hasNoSuchRoute || isNotRunning(error)) replicationOf(await loadConfig());
    throw error;
  }
};
