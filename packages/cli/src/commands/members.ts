import type { Command } from "@commander-js/extra-typings";
import { parseNodeName } from "@concordat/config";
import type { MembersAnswer } from "@concordat/daemon";
import { CommandError, codeOf, EXIT_CODE } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { type Answer, tell } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { CLEAR_SCREEN, everySecond } from "../terminal/every-second.js";
import { isTerminal, writeOutput } from "../terminal/standard-output.js";
import { typedOrigin } from "../terminal/usage-error.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { memberLines, partnerTables } from "./member-lines.js";
import { addSiteMembers } from "./site-members.js";
import { withMembers } from "./with-members.js";

export const addMembers = (program: Command): void => {
  const members = program
    .command("members")
    .description("print all nodes of the topology, their state, and the nodes that they pull from")
    .option("--watch", "update until interrupted");
  defineCommand(members, "concordat members --watch", async (context, { watch }) => {
    const read = async (): Promise<Answer> => membersAnswer(await withMembers(context, readMembers));
    if (watch !== true) return read();
    return everySecond(async () => {
      const answer = await read();
      if (isTerminal("stdout")) await writeOutput(CLEAR_SCREEN);
      await tell(context.terminal, answer);
    });
  });
  addAct(members, "remove", "remove a node, even a dead one: no member accepts its certificates any more");
  addAct(members, "approve", "admit a waiting node, or accept a member that made itself an administrator with recover");
  addAct(members, "promote", "make a member an administrator, which can invite and remove others");
  addSiteMembers(members);
  addRename(members);
  addRecover(members);
  addExport(members);
};

const readMembers = (daemon: DaemonClient): Promise<MembersAnswer> =>
  daemon.json<MembersAnswer>({ method: "GET", path: "/v1/admin/members" });

const change = (context: CommandContext, act: string, body?: object): Promise<MembersAnswer> =>
  withMembers(context, (daemon) => daemon.json({ method: "POST", path: `/v1/admin/members/${act}`, body }));

const membersAnswer = (answer: MembersAnswer): Answer => ({
  json: [answer],
  lines: memberLines(answer, Date.now()),
  says:
    answer.members.length === 0
      ? ["this node is not a member of a topology: concordat invite or concordat join makes it one"]
      : [],
});

const addAct = (members: Command, act: "remove" | "approve" | "promote", description: string): void => {
  const command = members
    .command(act)
    .description(description)
    .argument("<node>", "its origin, or its id as members prints it");
  const example = `concordat members ${act} repl://b.example:8444`;
  defineCommand(command, example, async (context, _, node) =>
    membersAnswer(await change(context, act, { name: nameOf(node) })),
  );
};

const addRecover = (members: Command): void => {
  const command = members
    .command("recover")
    .description("make this node an administrator if none is left; each other node has to approve it")
    .option("--yes", "do not ask for confirmation");
  defineCommand(command, "concordat members recover", async (context, { yes }) => {
    const { terminal } = context;
    const lost = (await withMembers(context, readMembers)).members.filter(({ role }) => role === "administrator");
    terminal.say(`administrators: ${lost.map(({ origin, id }) => origin ?? id).join(", ") || "none"}`);
    terminal.say(
      "Go on only if they are lost for good. If one comes back, use `concordat members promote` there instead.",
    );
    if (yes !== true && !(terminal.interactive && (await confirm("Make this node an administrator?")))) {
      throw new CommandError("this needs your consent, and nothing was changed", {
        exitCode: EXIT_CODE.confirmationNeeded,
        code: "cancelled",
        remedy: "concordat members recover --yes",
      });
    }
    const answer = await change(context, "recover");
    const self = answer.members.find(({ isSelf }) => isSelf)?.origin ?? "";
    return {
      json: [answer],
      says: [
        `this node is an administrator; on each of the others: concordat members approve ${self}`,
        "then remove the lost ones",
      ],
    };
  });
};

const addExport = (members: Command): void => {
  const command = members
    .command("export")
    .description("print the other members as tables for server.toml, to configure nodes by hand");
  defineCommand(command, "concordat members export >> server.toml", async (context) => {
    const { members: all } = await withMembers(context, readMembers);
    return { json: [all.filter(({ isSelf }) => !isSelf)], lines: partnerTables(all) };
  });
};

const addRename = (members: Command): void => {
  const command = members
    .command("rename")
    .description("change a node's origin; the new one already has to lead to it")
    .argument("<old>", "its origin, or its id as members prints it")
    .argument("<new>", "The new origin (repl://host:port).");
  const example = "concordat members rename repl://b.example:8444 repl://b2.example:8444";
  defineCommand(command, example, async (context, _, from, to) => {
    const { replication } = await context.loadConfig();
    const origin = typedOrigin(to).text;
    try {
      const answer = await change(context, "rename", { name: nameOf(from), origin });
      return {
        json: [{ origin, members: answer.members }],
        says: [`${from} is ${origin} from now on; commands still accept the old name`],
      };
    } catch (error) {
      // The other members learn the new origin when the node starts.
      if (codeOf(error) !== "daemon_not_running" || replication?.origin.text !== from) throw error;
      const { renameOrigin } = await import("@concordat/daemon/setup");
      await renameOrigin(context.file, from, origin);
      return {
        json: [{ origin }],
        says: [`wrote ${origin} to ${context.file}: check bindaddress there, and restart the server`],
      };
    }
  });
};

/** Normalises an origin. Any other string is returned unchanged, because it may be a member ID. */
const nameOf = (node: string): string => {
  const parsed = parseNodeName(node);
  return parsed.ok ? parsed.origin.text : node;
};
