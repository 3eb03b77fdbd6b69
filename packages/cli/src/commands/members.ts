import type { Command } from "@commander-js/extra-typings";
import { parseNodeName } from "@concordat/config";
import type { MembersAnswer } from "@concordat/daemon";
import { shellWord } from "@concordat/storage/operating-system";
import { CommandError, codeOf, EXIT_CODE } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { changeFile } from "../root/file-changes.js";
import { type Answer, tell } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { CLEAR_SCREEN, everySecond } from "../terminal/every-second.js";
import { isTerminal, writeOutput } from "../terminal/standard-output.js";
import { typedOrigin } from "../terminal/usage-error.js";
import { type CommandContext, declareRootNeeds, defineCommand } from "./command-context.js";
import { memberLines, partnerTables } from "./member-lines.js";
import { addMemberShow } from "./member-show.js";
import { addSiteMembers } from "./site-members.js";
import { withMembers } from "./with-members.js";

export const addMembers = (program: Command): void => {
  const members = program
    .command("members")
    .description("List the nodes in the cluster and their state. For more details, use `concordat members show`.")
    .option("--watch", "Keep updating until interrupted.");
  defineCommand(members, "concordat members --watch", async (context, { watch }) => {
    const read = async (): Promise<Answer> => membersAnswer(context, await withMembers(context, readMembers));
    if (watch !== true) return read();
    return everySecond(async () => {
      const answer = await read();
      if (isTerminal("stdout")) await writeOutput(CLEAR_SCREEN);
      await tell(context.terminal, answer);
    });
  });
  addMemberShow(members);
  addAct(
    members,
    "remove",
    "Remove a node from the cluster, even if it is offline. Members stop accepting its certificates.",
  );
  addAct(
    members,
    "approve",
    "Admit a node that is waiting for approval, or accept a member that ran `concordat members recover`.",
  );
  addAct(members, "promote", "Make a member an administrator, which lets it invite and remove nodes.");
  addSiteMembers(members);
  addRename(members);
  addRecover(members);
  addExport(members);
};

const readMembers = (daemon: DaemonClient): Promise<MembersAnswer> =>
  daemon.json<MembersAnswer>({ method: "GET", path: "/v1/admin/members" });

const change = (context: CommandContext, act: string, body?: object): Promise<MembersAnswer> =>
  withMembers(context, (daemon) => daemon.json({ method: "POST", path: `/v1/admin/members/${act}`, body }));

const membersAnswer = ({ terminal }: CommandContext, answer: MembersAnswer): Answer => ({
  json: [answer],
  lines: memberLines(answer, Date.now(), terminal.style.width),
  says:
    answer.members.length === 0
      ? [
          "This node is not a member of a cluster. Run `concordat invite` to start one, or `concordat join` to join one.",
        ]
      : [],
});

const addAct = (members: Command, act: "remove" | "approve" | "promote", description: string): void => {
  const command = members
    .command(act)
    .description(description)
    .argument("<node>", "The node's origin, or its ID as shown by `concordat members`.");
  const example = `concordat members ${act} repl://b.example:8444`;
  defineCommand(command, example, async (context, _, node) => {
    const answer = membersAnswer(context, await change(context, act, { name: nameOf(node) }));
    // The list shows the effect of the other commands, but a removed node is merely absent from it.
    return act === "remove" ? { ...answer, says: [`Removed ${node}.`, ...(answer.says ?? [])] } : answer;
  });
};

const addRecover = (members: Command): void => {
  const command = members
    .command("recover")
    .description(
      "Make this node an administrator after all administrators were lost. Every other node has to approve it.",
    )
    .option("--yes", "Do not ask for confirmation.");
  defineCommand(command, "concordat members recover", async (context, { yes }) => {
    const { terminal } = context;
    const lost = (await withMembers(context, readMembers)).members.filter(({ role }) => role === "administrator");
    terminal.say(`Administrators: ${lost.map(({ origin, id }) => origin ?? id).join(", ") || "none"}`);
    terminal.say(
      "Continue only if all administrators are permanently lost. " +
        "If an administrator is still available, run `concordat members promote` there instead.",
    );
    if (yes !== true && !(terminal.interactive && (await confirm("Make this node an administrator?")))) {
      throw new CommandError("Confirmation is required. Nothing was changed.", {
        exitCode: EXIT_CODE.confirmationNeeded,
        code: "cancelled",
        remedy: "To confirm, run: concordat members recover --yes",
      });
    }
    const answer = await change(context, "recover");
    const self = answer.members.find(({ isSelf }) => isSelf)?.origin ?? "";
    return {
      json: [answer],
      says: [
        `This node is now an administrator. Run this on each of the others: concordat members approve ${shellWord(self)}`,
        "Then remove the lost administrators.",
      ],
    };
  });
};

const addExport = (members: Command): void => {
  const command = members
    .command("export")
    .description("Print the other members as server.toml tables, for configuring nodes manually.");
  defineCommand(command, "concordat members export >> server.toml", async (context) => {
    const { members: all } = await withMembers(context, readMembers);
    return { json: [all.filter(({ isSelf }) => !isSelf)], lines: partnerTables(all) };
  });
};

const addRename = (members: Command): void => {
  const command = members
    .command("rename")
    .description("Change a node's origin. The node must already be reachable at the new origin.")
    .argument("<old>", "The node's origin, or its ID as shown by `concordat members`.")
    .argument("<new>", "The new origin (repl://host:port).");
  const example = "concordat members rename repl://b.example:8444 repl://b2.example:8444";
  declareRootNeeds(command, ({ config }) => ({ output: config }));
  defineCommand(command, example, async (context, _, from, to) => {
    const { replication } = await context.loadConfig();
    const origin = typedOrigin(to).text;
    try {
      const answer = await change(context, "rename", { name: nameOf(from), origin });
      return {
        json: [{ origin, members: answer.members }],
        says: [`Renamed ${from} to ${origin}. Commands still accept the old name.`],
      };
    } catch (error) {
      // A stopped node can rename only itself. The other members learn the new origin when the node starts.
      if (codeOf(error) !== "daemon_not_running" || replication?.origin.text !== from) throw error;
      await changeFile(context, "renameOrigin", { from, to: origin });
      return {
        json: [{ origin }],
        says: [`Wrote ${origin} to ${context.file}. Check bindaddress in that file, and restart the server.`],
      };
    }
  });
};

/** Normalises an origin. Any other string is returned unchanged, because it may be a member ID. */
const nameOf = (node: string): string => {
  const parsed = parseNodeName(node);
  return parsed.ok ? parsed.origin.text : node;
};
