import type { ReloadOutcome } from "@concordat/daemon";
import type { DaemonClient } from "../client/daemon-client.js";
import { changeLines } from "../terminal/change-lines.js";

/** The result of a reload, or the predicted result of a dry run. */
export type ReloadAnswer =
  | {
      readonly kind: "reloaded" | "dry-run";
      readonly changed: readonly string[];
      readonly restartNeeded: readonly string[];
      /** All changes with their old and new values, one per line. */
      readonly lines: readonly string[];
    }
  /** The configuration file is invalid, and nothing was changed. */
  | { readonly kind: "invalid"; readonly issues: readonly string[] };

export const reloadFor = async (
  daemon: DaemonClient,
  { dryRun }: { readonly dryRun: boolean },
): Promise<ReloadAnswer> => {
  const path = `/v1/admin/reload?dry-run=${dryRun}`;
  const outcome = await daemon.json<ReloadOutcome>({ method: "POST", path });
  if (outcome.kind === "invalid") return outcome;
  const { changes, ...difference } = outcome;
  return { ...difference, lines: changeLines(changes) };
};
