import { CommandError, type ExitCode } from "@concordat/system";
import { streamInput } from "@concordat/system/internal";
import type { Answer } from "../terminal/answer.js";
import { type CommandContext, withDaemonOr } from "./command-context.js";

const IDENTITY_RESTORED = [
  "Restored the node's identity, membership and API tokens. Never start the machine that made this backup again.",
  "Warning: members and tokens that were removed after the backup are valid again. Start the node, check `concordat members` and `concordat token list`, and remove them again.",
];

/**
 * Restores a backup together with the identity that it contains. The data is restored first, so that the node never
 * contacts the other members without its data.
 */
export const restoreWithIdentity = async (
  context: CommandContext,
  file: string,
  restoreContent: () => Promise<Answer | ExitCode>,
): Promise<Answer | ExitCode> => {
  const { readBackupHeader } = await import("@concordat/replica");
  const { identityToRestore, writeIdentityFiles } = await import("@concordat/daemon/stopped");
  const config = await context.loadConfig();
  const { origin, ...header } = await readBackupHeader(streamInput(file));
  // The origin of an application is in its code, so it cannot be compared with the origin in the backup.
  const identity = await identityToRestore(
    config,
    origin === undefined || context.isApplication ? header : { ...header, origin },
  );
  await expectStopped(context);
  const answer = await restoreContent();
  if (typeof answer === "number") return answer;
  await writeIdentityFiles(config.dbPath, identity);
  return { ...answer, says: [...(answer.says ?? []), ...IDENTITY_RESTORED] };
};

const expectStopped = (context: CommandContext): Promise<void> =>
  withDaemonOr(
    context,
    async (daemon) => {
      await daemon.json({ method: "GET", path: "/livez" });
      throw new CommandError("The identity of a running node cannot be replaced. Nothing was restored.", {
        code: "daemon_already_running",
        remedy: "Stop the node, and run the command again.",
      });
    },
    async () => undefined,
  );
