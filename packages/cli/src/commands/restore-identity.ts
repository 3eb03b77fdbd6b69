import type { AccessList } from "@concordat/daemon/internal";
import { areasText } from "@concordat/http-api/json";
import { CommandError, type ExitCode } from "@concordat/system";
import { streamInput } from "@concordat/system/internal";
import type { Answer } from "../terminal/answer.js";
import { printable } from "../terminal/printable.js";
import { type CommandContext, withDaemonOr } from "./command-context.js";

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
  const access = await (await import("@concordat/daemon/internal")).readAccessList(config.dbPath);
  return {
    ...answer,
    json: answer.json.map((outcome) => ({ ...Object(outcome), ...access })),
    says: [
      ...(answer.says ?? []),
      "Restored the node's identity, membership and API tokens. Never start the machine that made this backup again.",
      ...accessLines(access),
    ],
  };
};

const accessLines = ({ members, tokens }: AccessList): string[] => {
  const lines = [
    ...members.map(
      ({ origin, role, site }) => `  ${site ? `site ${origin}: ${areasText(site)}` : `member ${origin}: ${role}`}`,
    ),
    ...tokens.map(({ name, scope }) => `  token ${name}: ${scope}`),
  ];
  if (lines.length === 0) return ["The backup has no other members and no tokens."];
  return [
    "Warning: these members, areas and tokens are valid again, even if they were revoked after the backup:",
    ...lines.map((line) => printable(line)),
    "Start the node, and repeat any later `concordat members remove`, `concordat members areas` and `concordat token revoke`.",
  ];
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
