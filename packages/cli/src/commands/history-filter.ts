import type { NodeStatus } from "@concordat/daemon";
import { CommandError } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { printable } from "../terminal/printable.js";
import { typedEndTime, typedTime } from "../terminal/typed-time.js";
import { usageError } from "../terminal/usage-error.js";

/** The options that `history` and `revert` use to select transactions. */
export interface HistoryFilter {
  readonly by?: string;
  readonly site?: string;
  readonly since?: string;
  readonly until?: string;
}

/** Converts the options to the format of the data API. */
export const historyFilterOf = ({ by, site, since, until }: HistoryFilter, now: Date): HistoryFilter => {
  // Reject an empty `--by`, so that an unset shell variable cannot revert every actor's transactions.
  if (by?.trim() === "") throw usageError("--by must not be empty.", "Omit it to select every actor.");
  if (site?.trim() === "") throw usageError("--site must not be empty.", "Omit it to select every node.");
  return {
    ...(by !== undefined && { by }),
    ...(site !== undefined && { site }),
    ...(since !== undefined && { since: typedTime("--since", since, now) }),
    ...(until !== undefined && { until: typedEndTime("--until", until, now) }),
  };
};

/** Returns the node's status. Throws a `CommandError` if the cluster has never recorded history. */
export const statusWithHistory = async (daemon: DaemonClient): Promise<NodeStatus> => {
  const status = await daemon.json<NodeStatus>({ method: "GET", path: "/v1/status" });
  if (status.history !== undefined) return status;
  throw new CommandError("History is turned off, so no transactions have been recorded.", {
    relayedCode: "history_off",
    remedy: "To record future transactions, run: concordat history on",
  });
};

/** Returns a line that suggests similar actor names for `--by`, if the node found any. */
export const similarActorLines = (actors: readonly string[] = []): string[] =>
  actors.length === 0 ? [] : [`Similar actors: ${actors.map((actor) => printable(JSON.stringify(actor))).join(", ")}`];
