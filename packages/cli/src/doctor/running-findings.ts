import type { ReloadOutcome } from "@concordat/daemon";
import { doing, oneWay, run } from "@concordat/http-api/json";
import { codeOf } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { CORRECTED_FILE, type Found, found, RESTART } from "./finding.js";

/** Runs the checks for a running node that are not covered by its status, and returns the findings. */
export const runningFindings = async (daemon: DaemonClient): Promise<Found[]> => [
  ...differences(await daemon.json<ReloadOutcome>({ method: "POST", path: "/v1/admin/reload?dry-run=true" })),
  ...(await conflictFindings(daemon).catch((error: unknown) => {
    // The status reports a damaged database.
    if (codeOf(error) !== "database_corrupt") throw error;
    return [];
  })),
];

const differences = (outcome: ReloadOutcome): Found[] => {
  if (outcome.kind === "invalid")
    return outcome.issues.map((issue) => found("config-invalid", "server.toml", issue, CORRECTED_FILE));
  const { changed, restartNeeded } = outcome;
  const [names, remedy] =
    restartNeeded.length > 0
      ? [restartNeeded.join(", "), oneWay(RESTART)]
      : [changed.join(", "), oneWay(run("reload", "--dry-run"), run("reload"))];
  if (restartNeeded.length + changed.length === 0) return [];
  return [
    found("config-not-loaded", "server.toml", `The file differs from the running configuration in ${names}.`, remedy),
  ];
};

const conflictFindings = async (daemon: DaemonClient): Promise<Found[]> => {
  const { conflicts } = await daemon.json<{ conflicts: readonly unknown[] }>({
    method: "GET",
    path: "/v1/conflicts?limit=100",
  });
  if (conflicts.length === 0) return [];
  const most = conflicts.length === 100 ? "100 or more conflicts are" : `${conflicts.length} conflicts are`;
  const count = conflicts.length === 1 ? "1 conflict is" : most;
  const remedy = oneWay(
    run("conflicts", "list"),
    doing("decide", "resolve each conflict with one of the commands shown"),
  );
  return [found("conflicts-waiting", "conflicts", `${count} unresolved.`, remedy)];
};
