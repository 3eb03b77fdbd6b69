import type { Command } from "@commander-js/extra-typings";
import { abbreviateRecipient } from "@concordat/config/internal";
import { writeEncrypted } from "@concordat/daemon/files";
import type { BackupOptions, BackupSummary } from "@concordat/replica";
import { CommandError, formatBytes, formatEntries } from "@concordat/system";
import { changeFile } from "../root/file-changes.js";
import type { Append } from "../root/root-writer.js";
import { interruptible } from "../terminal/interruptible.js";
import { reportProgress } from "../terminal/progress.js";
import type { Terminal } from "../terminal/terminal.js";
import { backupRecipients } from "./backup-recipients.js";
import {
  type CommandContext,
  declareRootNeeds,
  defineCommand,
  withDaemonOr,
  withStoppedReplica,
} from "./command-context.js";

const KEEP_PRIVATE = "This backup contains the private key of this node. Keep it as private as the key file.";

export const addBackup = (program: Command): void => {
  const command = program
    .command("backup")
    .description("Write a backup of the database. Works whether the node is running or stopped.")
    .argument("<file>", "The file to write, or - for stdout.")
    .option("--force", "Overwrite the file if it exists.")
    .option(
      "--recipient <key>",
      "Encrypt the backup for this age public key. Can be repeated. The default is recipients in [backup], or else the inherited keys.",
      (key, earlier: readonly string[] | undefined) => [...(earlier ?? []), key],
    )
    .option("--no-encrypt", "Do not encrypt the backup, even if the node has recipients.")
    .option(
      "--with-identity",
      "Include the private keys, membership and API tokens, so that another machine can replace this node.",
    );
  const example = "concordat backup /var/backups/node-a.concordat";
  declareRootNeeds(command, (_, file) => ({ output: file }));
  defineCommand(
    command,
    example,
    async (context, { encrypt, force = false, recipient, withIdentity = false }, file) => {
      const recipients = await backupRecipients(context, recipient, encrypt);
      const summary = await interruptible(async (signal) => {
        const write = (append: Append) => backUp(context, append, withIdentity, signal);
        const print: Append = (bytes) => context.terminal.write(bytes);
        if (file === "-") return recipients ? writeEncrypted(recipients, print, write) : write(print);
        const target = { file, privileges: context.privileges };
        let written!: BackupSummary;
        await changeFile(target, "writeBackup", { force, recipients }, async (append) => {
          written = await write(append);
        });
        await changeFile(target, "removeUnfinishedBackups", { domainUuid: written.domainUuid });
        return written;
      });
      const { createdAtMicros, totals, bytes, sha256 } = summary;
      await note(context, { createdAtMicros, entries: totals.liveEntries });
      const what = `${formatEntries(totals.liveEntries)} (${formatBytes(bytes)})`;
      return {
        json: file === "-" ? [] : [{ file, ...summary, ...(recipients && { recipients }) }],
        says: [
          `Backed up ${what}${file === "-" ? "" : ` to ${file}`}, digest ${sha256}`,
          ...(recipients ? [`Encrypted for ${recipients.map(abbreviateRecipient).join(", ")}`] : []),
          ...(withIdentity && !recipients ? [KEEP_PRIVATE] : []),
        ],
      };
    },
  );
};

/**
 * Records the backup so that the node can report it to the other members. If the daemon cannot be reached, the record
 * is written to a file that the node reads at its next start.
 */
const note = async (
  { loadConfig, withDaemon }: CommandContext,
  made: { readonly createdAtMicros: number; readonly entries: number },
): Promise<void> => {
  const noted = await withDaemon((daemon) =>
    daemon.json({ method: "POST", path: "/v1/admin/backup/made", body: made }),
  ).catch(() => undefined);
  if (noted !== undefined) return;
  const { noteBackupByHand } = await import("@concordat/daemon/stopped");
  const { dbPath } = await loadConfig();
  const atMs = Math.floor(made.createdAtMicros / 1_000);
  const byHand = { atMs, entries: made.entries, everyMs: 0, keepCount: 0, directory: "" };
  await noteBackupByHand(dbPath, byHand).catch(() => undefined);
};

/** Writes the backup and verifies it at the same time, so that an incomplete backup is reported as an error. */
const backUp = async (
  context: CommandContext,
  append: Append,
  withIdentity: boolean,
  signal: AbortSignal,
): Promise<BackupSummary> => {
  const write = (backup: AsyncIterable<Uint8Array>) => checked(context.terminal, appended(backup, append));
  try {
    return await withDaemonOr(
      context,
      (daemon) =>
        write(daemon.bytes({ method: "GET", path: `/v1/admin/backup${withIdentity ? "?identity=true" : ""}`, signal })),
      () =>
        withStoppedReplica(
          context,
          async (replica) => write(replica.backup({ ...(withIdentity && (await identityOfStopped(context))), signal })),
          { converts: false },
        ),
    );
  } catch (error) {
    throw signal.aborted ? new CommandError("Cancelled. No backup was written.", { code: "cancelled" }) : error;
  }
};

const identityOfStopped = async ({ isApplication, loadConfig }: CommandContext): Promise<BackupOptions> => {
  const { identityBackupOptions } = await import("@concordat/daemon/stopped");
  const { dbPath, replication } = await loadConfig();
  const options = await identityBackupOptions(dbPath, replication?.origin.text);
  if (!isApplication || Object.keys(options.identity ?? {}).length > 0) return options;
  throw new CommandError(`No backup was written, because ${dbPath} contains no identity.`, {
    code: "refused",
    remedy: "If the application passes another directory to serve(), start it first. Otherwise, omit --with-identity.",
  });
};

async function* appended(backup: AsyncIterable<Uint8Array>, append: Append): AsyncGenerator<Uint8Array> {
  for await (const bytes of backup) {
    await append(bytes);
    yield bytes;
  }
}

const checked = async (terminal: Terminal, backup: AsyncIterable<Uint8Array>): Promise<BackupSummary> => {
  const { checkBackup } = await import("@concordat/replica");
  const progress = reportProgress(terminal, "Backing up");
  try {
    return await checkBackup(backup, { onProgress: progress.update });
  } finally {
    progress.finish();
  }
};
