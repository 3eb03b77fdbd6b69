import type { Command } from "@commander-js/extra-typings";
import type { MemberJson, MembersAnswer, NodeStatus } from "@concordat/daemon";
import { namedFile } from "@concordat/daemon/files";
import type { CommandError } from "@concordat/system";
import { usageError } from "../terminal/usage-error.js";
import { defineCommand } from "./command-context.js";
import { type NodeDetails, nodeDetailLines } from "./node-detail-lines.js";
import { withMembers } from "./with-members.js";

/** Adds `members show`. */
export const addMemberShow = (members: Command): void => {
  const command = members
    .command("show")
    .summary("Show the details of one node")
    .description(
      "Show the details of one node and of this node's link to it. For a site, also show its last report: its conditions with their remedies, its free disk space, its clock, its unsent writes and its latest warnings.",
    )
    .argument("<node>", "The node's origin, name or ID. A partner from server.toml is accepted too.");
  defineCommand(command, "concordat members show shop-7", async (context, _, name) => {
    const details = await withMembers(context, async (daemon) => {
      const { members: all } = await daemon.json<MembersAnswer>({ method: "GET", path: "/v1/admin/members" });
      return detailsOf(name, all, await daemon.json<NodeStatus>({ method: "GET", path: "/v1/status" }));
    });
    const lines = nodeDetailLines(details, context.terminal.style, Date.now(), namedFile(context.file));
    return { json: [details], lines };
  });
};

/** The minimum length of an ID prefix that identifies a member. */
const ID_LENGTH_MIN = 4;

const detailsOf = (name: string, members: readonly MemberJson[], status: NodeStatus): NodeDetails => {
  // Accept an origin without `repl://`, because the table of sites prints each site's hub that way.
  const isName = (origin: string | undefined): boolean =>
    [name, `repl://${name}`].some((one) => one.toLowerCase() === origin);
  const member =
    members.find(({ origin }) => isName(origin)) ??
    members.find(
      ({ id, formerOrigins }) => formerOrigins?.some(isName) || (name.length >= ID_LENGTH_MIN && id.startsWith(name)),
    );
  // `server.toml` may still refer to a renamed member by its old origin.
  const origins = [member?.origin, ...(member?.formerOrigins ?? [])];
  const link = status.partners.find(({ origin }) => (member ? origins.includes(origin) : isName(origin)));
  if (member === undefined && link === undefined) throw unknownNode(name, status);
  const conditions = (status.conditions ?? []).filter(({ partner }) =>
    member?.isSelf ? partner === undefined : partner !== undefined && partner === (link ?? member)?.origin,
  );
  return { ...(member && { member }), ...(link && { link }), conditions };
};

const unknownNode = (name: string, { site }: NodeStatus): CommandError =>
  usageError(
    `Unknown node ${JSON.stringify(name)}.`,
    site
      ? `A site can see only itself and the full nodes. To see another site, run this command on ${site.follows}.`
      : "To list the nodes, run: concordat members",
  );
