import { formatDuration } from "@concordat/config";
import { abbreviateRecipient } from "@concordat/config/internal";
import type { InheritanceAnswer, RestoredBackup } from "@concordat/daemon/internal";
import type { Replica } from "@concordat/replica";
import { CommandError } from "@concordat/system";
import { changeFile } from "../root/file-changes.js";
import { type CommandContext, withDaemonOr, withStoppedReplica } from "./command-context.js";

type InheritedBackups = InheritanceAnswer["inherited"];

/** Lets a node inherit backup settings from the backup that has just been restored on it. */
export const inheritFromRestore = async (context: CommandContext, restored: RestoredBackup): Promise<void> => {
  const { backup, dbPath } = await context.loadConfig();
  if (backup?.recipients || !(restored.recipients || restored.withIdentity)) return;
  const { inherited } = await withDaemonOr<InheritanceAnswer>(
    context,
    (daemon) => daemon.json({ method: "POST", path: "/v1/admin/backups/inherit", body: restored }),
    async () => {
      const { BackupRecord, inheritFromBackup } = await import("@concordat/daemon/internal");
      const record = await BackupRecord.open(dbPath, context.file, { warn: () => undefined });
      await record.configure(backup);
      const inherit = (replica: Replica) => inheritFromBackup(replica, record, restored);
      return { inherited: await withStoppedReplica(context, inherit, { converts: false }) };
    },
  );
  await adoptBackups(context, inherited);
};

/** Prints the settings that a node has inherited. A schedule also goes into `server.toml`, where it can be changed. */
export const adoptBackups = async (context: CommandContext, inherited: InheritedBackups): Promise<void> => {
  if (inherited === undefined) return;
  const { isApplication, terminal } = context;
  if (!terminal.json) terminal.say(describeInheritance(inherited));
  const { recipients, schedule } = inherited;
  if (schedule === undefined || isApplication) return;
  const { directory, ...rest } = schedule;
  const table = { ...rest, ...(directory !== "" && { directory }), ...(recipients && { recipients }) };
  try {
    await changeFile(context, "scheduleBackups", table);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return terminal.say(`! The inherited settings apply, but could not be added to server.toml. ${error.message}`);
  }
  await withDaemonOr<unknown>(
    context,
    (daemon) => daemon.json({ method: "POST", path: "/v1/admin/reload" }),
    async () => undefined,
  );
};

const describeInheritance = ({ from, recipients, schedule }: NonNullable<InheritedBackups>): string => {
  const keys = recipients?.map(abbreviateRecipient).join(", ");
  if (schedule === undefined) return `✔ Inherited the backup keys of ${from || "the backup's node"}: ${keys}`;
  const { directory, everyMs, keepCount } = schedule;
  const settings = `every ${formatDuration(everyMs)}, keeping ${keepCount}, ${keys ? `encrypted for ${keys}` : "unencrypted"}`;
  return `✔ Continuing the replaced node's scheduled backups in ${directory || "the default directory"} (${settings})`;
};
