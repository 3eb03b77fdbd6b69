import { doing, oneWay } from "@concordat/http-api/json";
import { codeOf } from "@concordat/system";
import { type DaemonClient, type DaemonPlace, type DaemonRequest, withDaemon } from "../client/daemon-client.js";
import { type Found, found } from "./finding.js";

/** None of the requests of `doctor` processes the whole database, so a working daemon responds much sooner. */
const DEADLINE_SECONDS = 20;

/** Like `withDaemon`, but aborts each JSON request that exceeds the deadline. */
export const withDeadline = <T>(place: DaemonPlace, work: (daemon: DaemonClient) => Promise<T>): Promise<T> =>
  withDaemon(place, (daemon) =>
    work({
      ...daemon,
      json: async <Answer>(request: DaemonRequest) => {
        const signal = AbortSignal.timeout(DEADLINE_SECONDS * 1_000);
        // An abort in the middle of a response would otherwise look like a crash of the daemon.
        return daemon.json<Answer>({ ...request, signal }).finally(() => signal.throwIfAborted());
      },
    }),
  );

/** Returns a finding if `error` means that a process listens on the admin socket, but does not respond. */
export const findFrozenDaemon = (error: unknown, socket: string): Found | undefined => {
  const isBacklogFull = codeOf(error) === "EAGAIN";
  if (!isBacklogFull && Object(error).name !== "TimeoutError") return undefined;
  const fault = isBacklogFull ? "is not accepting connections" : `did not respond within ${DEADLINE_SECONDS} seconds`;
  const remedy = oneWay(doing("restart", "restart the process, and kill it if it does not stop"));
  return found("daemon-not-responding", socket, `The process that listens on ${socket} ${fault}.`, remedy);
};
