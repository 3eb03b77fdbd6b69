import type { Command } from "@commander-js/extra-typings";
import type { RefreshLine } from "@concordat/daemon";
import { namedFile } from "@concordat/daemon/files";
import { commandText, run } from "@concordat/http-api/json";
import { CommandError, EXIT_CODE, type ExitCode, formatBytes, formatEntries } from "@concordat/system";
import { type Answer, tell } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { sampleLines } from "../terminal/sample-lines.js";
import { usageError } from "../terminal/usage-error.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { done, runJob } from "./run-job.js";

type Outcome = Exclude<RefreshLine, { kind: "progress" }>;
type WouldDiscard = Extract<Outcome, { kind: "would-discard" }>;

export const addRefresh = (program: Command): void => {
  const command = program
    .command("refresh-replication-consumer")
    .description(
      "Replace this node's data with a full copy from a partner. Changes that exist only on this node are kept. If they cannot be kept, the command asks what to do.",
    )
    .option("--from <origin>", "The partner to copy from. Optional if this node pulls from only one partner.")
    .option("--keep-local-changes", "Merge both databases, even if they belong to different domains.")
    .option(
      "--discard-local-changes",
      "Keep only the partner's data. Entries that exist only on this node are saved to a file.",
    )
    .option("--i-want-to-refresh-this-servers-database", "Kanidm's name for --discard-local-changes.")
    .addOption(
      program
        .createOption(
          "--local-deletions <what>",
          "What to do with entries that were deleted only on this node: keep deletes them on the partner too, and undo restores them here.",
        )
        .choices(["keep", "undo"]),
    );
  const example = "concordat refresh-replication-consumer --from repl://localhost:8444";
  defineCommand(command, example, (context, options) => {
    const { from, keepLocalChanges, localDeletions } = options;
    const discardLocalChanges = options.discardLocalChanges || options.iWantToRefreshThisServersDatabase;
    if (discardLocalChanges && (keepLocalChanges || localDeletions))
      throw usageError("--discard-local-changes cannot be combined with --keep-local-changes or --local-deletions.");
    return refresh(context, { from, discardLocalChanges, keepLocalChanges, localDeletions });
  });
};

type LocalDeletions = "keep" | "undo";

/** What to do with changes that exist only on this node. */
interface Decision {
  readonly discardLocalChanges?: boolean | undefined;
  readonly keepLocalChanges?: boolean | undefined;
  readonly localDeletions?: LocalDeletions | undefined;
}

const CANCELLED = "Cancelled. Nothing was changed, and the next refresh will resume where this one stopped.";

const refresh = async (
  context: CommandContext,
  body: Decision & { readonly from: string | undefined },
): Promise<Answer | ExitCode> => {
  const { file, terminal } = context;
  const job = { label: "Refreshing", path: "/v1/admin/refresh", body, cancelled: CANCELLED };
  const outcome = await runJob<Outcome>(context, job);
  if (outcome.kind === "refreshed") return { json: [outcome], says: [refreshedSentence(outcome)] };
  if (!terminal.interactive || outcome.kind !== "would-discard") await tell(terminal, { json: [outcome] });
  const loss = done(outcome);
  if (terminal.interactive || !terminal.json) for (const line of lossLines(loss)) terminal.say(line);
  if (!terminal.interactive)
    throw new CommandError("Confirmation is required. Nothing was changed.", {
      exitCode: EXIT_CODE.confirmationNeeded,
      code: "would_discard",
      remedy: remedyOf(loss, namedFile(file)),
    });
  const decision = await (loss.deletions === undefined ? askOfChanges(loss) : askOfDeletions(loss));
  if (decision) return refresh(context, { ...body, from: loss.origin, ...decision });
  terminal.say("Nothing was changed.");
  return EXIT_CODE.confirmationNeeded;
};

const askOfChanges = async ({ origin }: WouldDiscard): Promise<Decision | undefined> => {
  if (await confirm(`Keep them, and merge them with the data on ${origin}?`)) return { keepLocalChanges: true };
  return (await confirm("Discard them (saving them to a file next to the database) and refresh?"))
    ? { discardLocalChanges: true }
    : undefined;
};

const askOfDeletions = async ({ origin }: WouldDiscard): Promise<Decision | undefined> => {
  if (await confirm(`Delete them on ${origin} too?`)) return { localDeletions: "keep" };
  return (await confirm("Restore them on this node?")) ? { localDeletions: "undo" } : undefined;
};

const remedyOf = ({ deletions, origin }: WouldDiscard, file: string | undefined): string => {
  const again = (...options: string[]): string =>
    commandText(run("refresh-replication-consumer", "--from", origin, ...options), file);
  return deletions === undefined
    ? `To merge both databases, run: ${again("--keep-local-changes")}\nTo save the changes to a file and discard them, run: ${again("--discard-local-changes")}`
    : `To delete them on the partner too, run: ${again("--local-deletions", "keep")}\nTo restore them on this node, run: ${again("--local-deletions", "undo")}`;
};

const refreshedSentence = (outcome: Extract<Outcome, { kind: "refreshed" }>): string => {
  const { entries, origin, bytes, discarded, discardedFile } = outcome;
  const kept = discardedFile === undefined ? "" : ` (saved to ${discardedFile})`;
  const lost = discarded === 0 ? "" : ` Discarded ${formatEntries(discarded)} that only this node had${kept}.`;
  return `Refreshed: copied ${formatEntries(entries)} (${formatBytes(bytes)}) from ${origin}.${lost}`;
};

const lossLines = ({ deletions, entries, origin, sample }: WouldDiscard): string[] => [
  deletions === undefined
    ? `${formatEntries(entries)} changed on this node and cannot be merged with the data on ${origin}:`
    : `${formatEntries(entries)} ${entries === 1 ? "was" : "were"} fully or partly deleted on this node, but ${origin} still has ${entries === 1 ? "it" : "them"}:`,
  ...sampleLines(entries, sample),
];
