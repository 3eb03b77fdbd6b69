import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import type { RestoreLine } from "@concordat/daemon";
import { beginUnfinished, endUnfinished, removeLeftoversOf } from "@concordat/daemon/files";
import { type BackupSource, backupSource } from "@concordat/import";
import type { RestoreOutcome } from "@concordat/replica";
import { CommandError, EXIT_CODE, type ExitCode, formatBytes, formatEntries } from "@concordat/system";
import { type Answer, tell } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { interruptible } from "../terminal/interruptible.js";
import { reportProgress } from "../terminal/progress.js";
import { sampleLines } from "../terminal/sample-lines.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { restoreWithIdentity } from "./restore-identity.js";
import { done, type JobControl, runJob } from "./run-job.js";

type Outcome = Exclude<RestoreLine, { kind: "progress" }>;
type Restored = Extract<RestoreOutcome, { kind: "restored" }>;
type Loss = Extract<RestoreOutcome, { kind: "would-discard" | "unreadable" }>;

export const addRestore = (program: Command): void => {
  const command = program
    .command("restore")
    .description(
      "replace this node's content by a backup, with the node running or stopped; on a terminal, asks if something has changed since the backup; keeps the replaced database",
    )
    .argument("<file>", "the backup, which may be compressed with gzip; - reads stdin")
    .option("--discard-local-changes", "do not ask, even if something has changed since the backup")
    .option(
      "--with-identity",
      "Also restore the private keys, membership and API tokens in the backup, so that this machine replaces a lost node. The node must be stopped.",
    );
  const example = "concordat restore /var/backups/node-a.concordat";
  defineCommand(command, example, (context, { discardLocalChanges = false, withIdentity = false }, file) =>
    interruptible(async (signal) => {
      let source: BackupSource | undefined;
      let copied: string | undefined;
      try {
        source = await backupSource(
          file,
          async () => {
            const place = join((await context.loadConfig()).dbPath, "restore");
            await removeLeftoversOf(place);
            copied = beginUnfinished(place);
            return copied;
          },
          signal,
        );
        await checkFile(context, source.path, signal);
        // Without a terminal, restore without asking. The user chose the file, and the replaced data is kept.
        const { path } = source;
        const restoreContent = () => restore(context, path, discardLocalChanges || !context.terminal.interactive);
        return await (withIdentity ? restoreWithIdentity(context, path, restoreContent) : restoreContent());
      } catch (error) {
        throw signal.aborted ? new CommandError(CANCELLED, { code: "cancelled" }) : error;
      } finally {
        await source?.dispose();
        if (copied !== undefined) {
          await rm(copied, { recursive: true, force: true });
          endUnfinished(copied);
        }
      }
    }),
  );
};

const CANCELLED = "cancelled: nothing changed";

const bytesOf = (file: string, signal: AbortSignal): AsyncIterable<Uint8Array> =>
  createReadStream(file, { highWaterMark: 256 * 1024, signal });

/** Verifies the whole backup file before the node is touched. */
const checkFile = async ({ terminal }: CommandContext, file: string, signal: AbortSignal): Promise<void> => {
  const { checkBackup } = await import("@concordat/replica");
  const progress = reportProgress(terminal, "checking");
  await checkBackup(bytesOf(file, signal), { onProgress: progress.update }).finally(() => progress.finish());
};

const restore = async (
  context: CommandContext,
  file: string,
  discardLocalChanges: boolean,
): Promise<Answer | ExitCode> => {
  const { terminal } = context;
  const body = { file, discardLocalChanges };
  const job = { label: "restoring", path: "/v1/admin/restore", body, cancelled: CANCELLED };
  const outcome = await runJob<Outcome>(context, job, (control) => restoreStopped(context, body, control));
  if (outcome.kind === "restored") return { json: [outcome], says: [restoredSentence(outcome)] };
  if (outcome.kind === "refused" || outcome.kind === "failed") await tell(terminal, { json: [outcome] });
  for (const line of lossLines(done(outcome))) terminal.say(line);
  if (await confirm("Set that aside and restore?")) return restore(context, file, true);
  terminal.say("nothing changed");
  return EXIT_CODE.confirmationNeeded;
};

/** Restores a stopped node while holding the daemon's lock. */
const restoreStopped = async (
  { loadConfig, terminal }: CommandContext,
  { file, discardLocalChanges }: { readonly file: string; readonly discardLocalChanges: boolean },
  control: JobControl,
): Promise<RestoreOutcome> => {
  const { restoreNode } = await import("@concordat/daemon/stopped");
  const onKept = (path: string, entries: number): void =>
    terminal.say(`kept ${formatEntries(entries)} that the backup does not have in ${path}`);
  const backup = bytesOf(file, control.signal);
  return restoreNode(await loadConfig(), { backup, discardLocalChanges, onKept, ...control });
};

const restoredSentence = (restored: Restored): string => {
  const { entries, bytes, createdAtMicros, serverUuid, discarded, setAside } = restored;
  const when = new Date(createdAtMicros / 1_000).toISOString();
  const lost =
    discarded === 0
      ? ""
      : `; ${formatEntries(discarded)} had changed since, and ${discarded === 1 ? "is" : "are"} kept beside it`;
  const kept = setAside === undefined ? "" : `; the unreadable database is kept in ${setAside}`;
  return `restored ${formatEntries(entries)} (${formatBytes(bytes)}) of ${when}, as server ${serverUuid}${lost}${kept}`;
};

const lossLines = (loss: Loss): string[] =>
  loss.kind === "unreadable"
    ? [`the current database cannot be read, so the backup may lack changes that it has: ${loss.reason}`]
    : [
        `${formatEntries(loss.entries)} changed here since the backup was made, and a partner may have them or not:`,
        ...sampleLines(loss.entries, loss.sample),
      ];
