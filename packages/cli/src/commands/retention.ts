import type { Command } from "@commander-js/extra-typings";
import type { RetentionAnswer, RetentionRunAnswer } from "@concordat/daemon";
import type { RunRetentionOptions } from "@concordat/replica";
import { EXIT_CODE } from "@concordat/system";
import { type Answer, tell } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { passLines, retentionLines } from "./retention-lines.js";
import { done, runJob } from "./run-job.js";

const PATH = "/v1/admin/retention";

export const addRetention = (program: Command): void => {
  const command = program
    .command("retention")
    .description("Show each retention rule's due entries, the entries that are held and why, and its last pass.");
  defineCommand(command, "concordat retention", async (context) => reportAnswer(await readReport(context, false)));

  const run = command
    .command("run")
    .description("Show the node's time and the due entries, ask for confirmation, and then archive and delete them.")
    .option("--include-recent", "Also delete old entries that were created, imported or restored recently.")
    .option("--take-over", "Make this node the archive's owner, even if the marker is missing or names another node.")
    .option(
      "--forget <origin>",
      "Stop waiting for a node that is gone, and delete entries even if that node has renewed them. Can be repeated.",
      (origin, earlier: readonly string[] | undefined) => [...(earlier ?? []), origin],
    )
    .option("-y, --yes", "Do not ask for confirmation.");
  defineCommand(run, "concordat retention run", async (context, options) => {
    const { forget, includeRecent = false, takeOver = false, yes } = options;
    const { terminal } = context;
    const report = await readReport(context, includeRecent, forget);
    if (report.rules.length === 0) return reportAnswer(report);
    if (!(yes && terminal.json)) await tell(terminal, reportAnswer(report));
    if (yes || (terminal.interactive && (await confirm("Is the time correct, and should the due entries be deleted?"))))
      return runPass(context, { forget, includeRecent, takeOver });
    terminal.say(`Nothing was changed.${terminal.interactive ? "" : " To run without confirmation, add --yes."}`);
    return EXIT_CODE.confirmationNeeded;
  });

  const dismiss = command
    .command("dismiss")
    .description("Stop reporting that a kind's retention rule was lost with its node. Applies to the whole cluster.")
    .argument("<kind>", "The kind that no longer needs a rule.");
  defineCommand(dismiss, "concordat retention dismiss order", async ({ withDaemon }, _, kind) => ({
    json: [await withDaemon((daemon) => daemon.json({ method: "POST", path: `${PATH}/dismiss`, body: { kind } }))],
    says: [`The cluster no longer expects a retention rule for "${kind}".`],
  }));
};

const readReport = (
  { withDaemon }: CommandContext,
  includeRecent: boolean,
  forget: readonly string[] = [],
): Promise<RetentionAnswer> => {
  const query = new URLSearchParams({ includeRecent: String(includeRecent) });
  for (const origin of forget) query.append("forget", origin);
  return withDaemon((daemon) => daemon.json({ method: "GET", path: `${PATH}?${query}` }));
};

const reportAnswer = (report: RetentionAnswer): Answer =>
  report.rules.length === 0
    ? { json: [report], says: ["This node has no retention rules. Add a [retention.KIND] table to its configuration."] }
    : { json: [report], lines: retentionLines(report) };

const runPass = async (context: CommandContext, body: RunRetentionOptions): Promise<Answer> => {
  const cancelled = "Stopped waiting. The pass continues on the node. To stop it, remove the rule and reload.";
  const outcome = done(await runJob<RetentionRunAnswer>(context, { path: PATH, body, label: "Deleting", cancelled }));
  return { json: [outcome], says: outcome.rules.flatMap(passLines) };
};
