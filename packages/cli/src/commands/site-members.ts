import type { Command } from "@commander-js/extra-typings";
import type { MemberJson, SiteAnswer } from "@concordat/daemon";
import { areasText } from "@concordat/http-api/json";
import { formatDuration } from "@concordat/system";
import { printable } from "../terminal/printable.js";
import { usageError } from "../terminal/usage-error.js";
import { areasOrNone, GIVES_HELP, parseAreaList } from "./area-options.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { REPORT_FRESH_MS } from "./member-lines.js";
import { withMembers } from "./with-members.js";

/** Adds the subcommands of `members` that apply only to sites. */
export const addSiteMembers = (members: Command): void => {
  addSetAreas(members);
  addRetire(members);
};

const SITE_HELP = "The site's name, or its ID from `concordat members`.";

const addSetAreas = (members: Command): void => {
  const command = members
    .command("areas")
    .summary("Change the areas of a site")
    .description("Change the areas of a site, even while it is offline. An option that you omit keeps its value.")
    .argument("<site>", SITE_HELP)
    .option("--reads <areas>", "The areas that the site holds, separated by commas.", parseAreaList)
    .option("--writes <areas>", "The areas that the site may change, or none.", parseAreaList)
    .option("--gives <areas>", GIVES_HELP, parseAreaList);
  const example = "concordat members areas shop-7 --reads all,offers,shop-7";
  defineCommand(command, example, async (context, { gives, reads, writes }, name) => {
    if ((reads ?? writes ?? gives) === undefined)
      throw usageError("Nothing to change.", "Pass at least one of --reads, --writes and --gives.");
    const body = { name, reads, writes: areasOrNone(writes), gives: areasOrNone(gives) };
    const answer = await change(context, "areas", body);
    const { origin, site } = answer.member;
    return {
      json: [answer],
      says: [
        ...(site ? [`The site ${origin} now ${printable(areasText(site))}.`] : []),
        ...silenceWarning(answer.member, "It keeps its former areas until it reconnects."),
      ],
    };
  });
};

const addRetire = (members: Command): void => {
  const command = members
    .command("retire")
    .summary("Have a site hand in its writes and leave")
    .description(
      "Retire a site: it stops accepting writes, hands in the writes that it has, erases its data and leaves the cluster. For a lost or stolen site, use `concordat members remove` instead.",
    )
    .argument("<site>", SITE_HELP);
  defineCommand(command, "concordat members retire shop-7", async (context, _, name) => {
    const answer = await change(context, "retire", { name });
    const { origin } = answer.member;
    return {
      json: [answer],
      says: [
        `The site ${origin} is retiring. It disappears from \`concordat members\` once it has handed in its writes and erased its data.`,
        ...silenceWarning(answer.member, "Do not wipe it yet: it may have writes that no other node has."),
      ],
    };
  });
};

const change = (context: CommandContext, action: string, body: object): Promise<SiteAnswer> =>
  withMembers(context, (daemon) => daemon.json({ method: "POST", path: `/v1/admin/members/${action}`, body }));

const silenceWarning = ({ origin, report }: MemberJson, consequence: string): string[] => {
  if (report === undefined) return [`Warning: this node has not heard from ${origin} since it started. ${consequence}`];
  const silentMs = Date.now() - Date.parse(report.at);
  if (silentMs < REPORT_FRESH_MS) return [];
  return [`Warning: ${origin} was last heard from ${formatDuration(silentMs)} ago. ${consequence}`];
};
