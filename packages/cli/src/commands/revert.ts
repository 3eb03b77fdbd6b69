import type { Command } from "@commander-js/extra-typings";
import type { RevertOutcomeJson } from "@concordat/http-api/json";
import { CommandError, EXIT_CODE } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { membersOf } from "../client/members-of.js";
import { type Answer, tell } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { interruptible } from "../terminal/interruptible.js";
import { TIME_HELP } from "../terminal/typed-time.js";
import { usageError } from "../terminal/usage-error.js";
import { defineCommand } from "./command-context.js";
import { historyFilterOf, similarActorLines, statusWithHistory } from "./history-filter.js";
import { gapLines, offlineLines, revertLines } from "./revert-lines.js";
import { stoppedClockLines } from "./stopped-clock-lines.js";

const EXAMPLE = "concordat revert 7c41e0a2\nconcordat revert --by 'token price-job' --since 10:00";

export const addRevert = (program: Command): void => {
  const command = program
    .command("revert")
    .description(
      "Undo transactions on every node, and keep the changes that others have made since. Shows the plan, and asks for confirmation. Safe to rerun if interrupted.",
    )
    .argument("[id...]", "The transactions, as listed by `concordat history`. Give a revert's own ID to undo it.")
    .option("--by <actor>", "Revert the transactions whose actor begins with these words, such as 'token price-job'.")
    .option("--site <name>", "Revert the transactions that were made on this site, even if it has been removed.")
    .option("--since <time>", `Revert only transactions at or after this time. ${TIME_HELP}`)
    .option("--until <time>", "Revert only transactions up to this time.")
    .option("--dry-run", "Show the plan, and change nothing.")
    .option("--yes", "Do not ask for confirmation.");
  defineCommand(command, EXAMPLE, async ({ terminal, withDaemon }, options, ids) => {
    const filter = { ...historyFilterOf(options, new Date()), ...(ids.length > 0 && { transactions: ids }) };
    if (Object.keys(filter).length === 0)
      throw usageError(
        "No transactions were selected.",
        "Give their IDs, or use --by, --site, --since or --until. To list the transactions, run: concordat history",
      );
    return withDaemon(async (daemon) => {
      const status = await statusWithHistory(daemon);
      if (ids.length === 0 && !terminal.json)
        for (const line of await stoppedClockLines(daemon, filter)) terminal.say(line);
      const offline = offlineLines(status, await membersOf(daemon, status), new Date());
      if (options.yes && !options.dryRun) return doneAnswer(await revert(daemon, filter), offline);

      const plan = await send(daemon, { ...filter, dryRun: true });
      if (plan.transactions.length === 0) return noMatchAnswer(plan);
      await tell(terminal, {
        json: [plan],
        lines: revertLines(plan, "plan"),
        notes: [...gapLines(plan, new Date()), ...offline],
      });
      if (options.dryRun) return EXIT_CODE.ok;
      const question =
        plan.recordsSince === undefined ? "Revert?" : "Revert only the transactions that are still in the history?";
      if (!terminal.interactive || !(await confirm(question))) {
        terminal.say(
          `Nothing was changed.${terminal.interactive ? "" : " To revert without confirmation, add --yes."}`,
        );
        return EXIT_CODE.confirmationNeeded;
      }
      // More transactions may match by now, but the user has confirmed only the transactions in the plan. The filter is
      // still sent, because the revert uses its start time to determine which earlier values may also have been written
      // by mistake.
      const outcome = await revert(daemon, { ...filter, transactions: plan.transactions.map(({ id }) => id) });
      return doneAnswer(outcome, []);
    });
  });
};

const send = (daemon: DaemonClient, body: object, signal?: AbortSignal): Promise<RevertOutcomeJson> =>
  daemon.json({ method: "POST", path: "/v1/reverts", body, ...(signal && { signal }) });

const revert = (daemon: DaemonClient, body: object): Promise<RevertOutcomeJson> =>
  interruptible((signal) =>
    send(daemon, body, signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
      throw new CommandError("The revert was interrupted, so some entries may not have been reverted.", {
        code: "cancelled",
        remedy: "Run the same command again to finish it.",
      });
    }),
  );

/**
 * A revert that matches no transactions is reported as a failure, because the usual cause is a misspelt actor or a
 * wrong time.
 */
const noMatchAnswer = (outcome: RevertOutcomeJson): Answer => ({
  json: [outcome],
  says: [
    "No transactions match, so nothing was changed. To list the transactions, run: concordat history",
    ...similarActorLines(outcome.similarActors),
  ],
  notes: gapLines(outcome, new Date()),
  exitCode: EXIT_CODE.failed,
});

const doneAnswer = (outcome: RevertOutcomeJson, offline: readonly string[]): Answer => {
  if (outcome.transactions.length === 0) return noMatchAnswer(outcome);
  const id = outcome.revert?.shortId;
  const ending =
    id === undefined
      ? "Nothing was left to revert."
      : `Reverted as ${id}. To undo the revert, run: concordat revert ${id}`;
  return {
    json: [outcome],
    lines: revertLines(outcome, "done"),
    says: [ending],
    notes: [...gapLines(outcome, new Date()), ...offline],
  };
};
