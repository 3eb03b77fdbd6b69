import { isDeepStrictEqual } from "node:util";
import { strictText } from "@concordat/config";
import { findInvalidRecipient } from "@concordat/config/internal";
import type { BackupsAnswer } from "@concordat/daemon";
import { readConfigFile, readRunningConfig } from "@concordat/daemon/files";
import { inheritedRecipients, scheduledRecipients } from "@concordat/daemon/internal";
import { CommandError, EXIT_CODE, shellWord } from "@concordat/system";
import { readInput } from "@concordat/system/internal";
import { usageError } from "../terminal/usage-error.js";
import { type CommandContext, isNotRunning } from "./command-context.js";

type Recipients = readonly string[] | undefined;

/** Returns the keys to encrypt a backup for, or `undefined` for a plain backup. Throws if the keys are uncertain. */
export const backupRecipients = async (
  context: CommandContext,
  given: Recipients,
  encrypt: boolean,
): Promise<Recipients> => {
  if (given === undefined) return encrypt ? configuredRecipients(context) : undefined;
  if (!encrypt) throw usageError("--recipient and --no-encrypt cannot be combined.", "Omit one of them.");
  const invalid = findInvalidRecipient(given);
  if (invalid === undefined) return given;
  throw usageError(`Recipient ${invalid.index + 1} is ${invalid.problem}.`, `Use ${invalid.instead}.`);
};

const configuredRecipients = async (context: CommandContext): Promise<Recipients> => {
  const { file, loadConfig } = context;
  if (context.isApplication) {
    const inherited = await inheritedRecipients(file);
    if (inherited) return inherited;
    // Only the application's code has the present recipients. The directory records those of the last backup.
    const isPlain = await nodeAgrees(context, undefined).catch(async (error: unknown) => {
      if (!isNotRunning(error)) throw error;
      return (await scheduledRecipients(file)) === undefined;
    });
    if (isPlain) return undefined;
    const recorded = await scheduledRecipients(file).catch(() => undefined);
    const options = (recorded ?? ["KEY"]).map((key) => `--recipient ${shellWord(key)}`).join(" ");
    throw usageError(
      `No backup was written, because the node in ${file} encrypts its backups.`,
      [
        `To encrypt this backup ${recorded ? "like the last scheduled backup" : "for an age public key"}, add: ${options}`,
        "To write an unencrypted backup, add: --no-encrypt",
      ].join("\n"),
    );
  }
  const { backup, dbPath } = await loadConfig();
  const recipients = backup?.recipients;
  const isValid = (await readConfigFile(file).catch(() => undefined))?.ok;
  if (!isValid && !(await mentionsExactly(file, recipients).catch(() => nodeAgrees(context, recipients))))
    throw uncertain(`${file} cannot be used, and may have other recipients than the running node`);
  if (recipients === undefined && (await readRunningConfig(file))?.backup?.recipients)
    throw uncertain(`the running node has recipients, but ${file} has none`);
  return recipients ?? inheritedRecipients(dbPath);
};

/** Searches the text of a file that cannot be parsed, because the faulty edit may have changed the recipients. */
const mentionsExactly = async (file: string, recipients: Recipients): Promise<boolean> => {
  const text = strictText(await readInput(file)).replace(/(^|\s)#.*/g, "");
  const keys = new Set(text.match(/\b(?:age1|AGE-SECRET-KEY-)[\w-]{20,}/gi));
  return isDeepStrictEqual(keys, new Set(recipients)) && (keys.size > 0 || !/\brecipients\s*=\s*["'[]/.test(text));
};

/** Returns false if the running node encrypts its backups although there are no `recipients`. */
const nodeAgrees = async ({ withDaemon }: CommandContext, recipients: Recipients): Promise<boolean> => {
  const { isEncrypted } = await withDaemon((daemon) =>
    daemon.json<BackupsAnswer>({ method: "GET", path: "/v1/admin/backups" }),
  );
  return recipients !== undefined || !isEncrypted;
};

const uncertain = (reason: string): CommandError =>
  new CommandError(`No backup was written, because ${reason}.`, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "bad_configuration",
    remedy: "Check the file and run `concordat reload`, or pass --recipient or --no-encrypt.",
  });
