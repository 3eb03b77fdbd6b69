import type { Command } from "@commander-js/extra-typings";
import type { ConfigDifference, ReloadOutcome } from "@concordat/daemon";
import { badConfiguration, namedFile } from "@concordat/daemon/files";
import { changeLines } from "../terminal/change-lines.js";
import { defineCommand } from "./command-context.js";

export const addReload = (program: Command): void => {
  const command = program
    .command("reload")
    .description(
      "Apply configuration changes to the running daemon: partners, certificates, attributes, intervals, retention periods and the log level.",
    )
    .option("--dry-run", "Print what would change, without applying it.");
  const example = "concordat reload --dry-run\nconcordat reload";
  defineCommand(command, example, async (context, { dryRun = false }) => {
    const { terminal, file, loadConfig, withDaemon } = context;
    const outcome = await withDaemon((daemon) =>
      daemon.json<ReloadOutcome>({ method: "POST", path: `/v1/admin/reload?dry-run=${dryRun}` }),
    );
    if (outcome.kind === "invalid") throw badConfiguration(file, outcome.issues);
    if (!dryRun) return { json: [outcome], says: [sentence(outcome)] };
    const { pinLines } = await import("../doctor/known-pins.js");
    for (const line of await pinLines(await loadConfig(), namedFile(file))) terminal.say(line);
    const lines = changeLines(outcome.changes);
    return { json: [outcome], lines: lines.length === 0 ? ["Nothing would change."] : lines };
  });
};

const sentence = ({ changed, restartNeeded }: ConfigDifference): string => {
  const now = changed.length === 0 ? "Reloaded. Nothing changed." : `Reloaded. Changed: ${changed.join(", ")}.`;
  return restartNeeded.length === 0 ? now : `${now} Restart the daemon to apply ${restartNeeded.join(", ")}.`;
};
