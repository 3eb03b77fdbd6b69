import type { Command } from "@commander-js/extra-typings";
import type { MemberJson, MemberSettingsRequest, MembersAnswer, SiteAnswer } from "@concordat/daemon";
import { areasText, intervalText } from "@concordat/http-api/json";
import { formatCount, formatDuration } from "@concordat/system";
import { REPORT_FRESH_MS } from "../client/offline-writers.js";
import { printable } from "../terminal/printable.js";
import { usageError } from "../terminal/usage-error.js";
import { areasOrNone, GIVES_HELP, parseAreaList } from "./area-options.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { EXPECT_EVERY_HELP, parseExpectEvery } from "./expect-every.js";
import { withMembers } from "./with-members.js";

/** Adds the subcommands of `members` that apply only to sites. */
export const addSiteMembers = (members: Command): void => {
  addSetAreas(members);
  addSet(members);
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
        ...silenceWarning(answer.member, "The site keeps its previous areas until it reconnects."),
      ],
    };
  });
};

const addSet = (members: Command): void => {
  const command = members
    .command("set")
    .summary("Set how often sites are expected to connect")
    .description(
      "Set how often sites are expected to connect. Every full node reports the condition site-silent for a site that stays offline for longer.",
    )
    .argument("[sites...]", "The sites' names, or their IDs from `concordat members`.")
    .requiredOption("--expect-every <duration>", EXPECT_EVERY_HELP)
    .option("--all-sites", "Change every current site. Sites that join later are not affected.");
  const example =
    "concordat members set shop-7 --expect-every 12h\nconcordat members set --all-sites --expect-every 3d";
  defineCommand(command, example, async (context, { allSites = false, expectEvery }, names) => {
    if (names.length > 0 === allSites) throw usageError("Either name one or more sites, or pass --all-sites.");
    const expectEveryMs = parseExpectEvery(expectEvery);
    const body: MemberSettingsRequest = { ...(allSites ? { allSites } : { names }), expectEveryMs };
    const answer = await change<MembersAnswer>(context, "set", body);
    const count = allSites ? answer.members.filter(({ site }) => site).length : names.length;
    const subject =
      names.length === 1 ? `The site ${names[0]}` : `${formatCount(count)} ${count === 1 ? "site" : "sites"}`;
    const effect =
      expectEveryMs === 0
        ? "may now stay offline indefinitely"
        : `will be reported as silent after ${intervalText(expectEveryMs)} offline`;
    return { json: [answer], says: [`${subject} ${effect}.`] };
  });
};

const addRetire = (members: Command): void => {
  const command = members
    .command("retire")
    .summary("Retire a site after it sends its writes")
    .description(
      "Retire a site: it stops accepting writes, sends its remaining writes, erases its data and leaves the cluster. For a lost or stolen site, use `concordat members remove` instead.",
    )
    .argument("<site>", SITE_HELP);
  defineCommand(command, "concordat members retire shop-7", async (context, _, name) => {
    const answer = await change(context, "retire", { name });
    const { origin } = answer.member;
    return {
      json: [answer],
      says: [
        `The site ${origin} is retiring. It disappears from \`concordat members\` once it has sent its remaining writes and erased its data.`,
        ...silenceWarning(answer.member, "Do not wipe the site yet. It may have writes that no other node has."),
      ],
    };
  });
};

const change = <T = SiteAnswer>(context: CommandContext, action: string, body: object): Promise<T> =>
  withMembers(context, (daemon) => daemon.json({ method: "POST", path: `/v1/admin/members/${action}`, body }));

const silenceWarning = ({ contact, origin, report }: MemberJson, consequence: string): string[] => {
  if (contact?.isOnline) return [];
  // Only a full node has contact information. Elsewhere, use the time of the site's last report.
  const seenAt = contact ? contact.lastSeenAt : report?.at;
  if (seenAt === undefined) return [`Warning: this node has not heard from ${origin}. ${consequence}`];
  const silentMs = Date.now() - Date.parse(seenAt);
  if (contact === undefined && silentMs < REPORT_FRESH_MS) return [];
  return [`Warning: ${origin} was last heard from ${formatDuration(silentMs)} ago. ${consequence}`];
};
