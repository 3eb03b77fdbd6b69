import type { Command } from "@commander-js/extra-typings";
import { parseCallerName, parseDuration } from "@concordat/config";
import type { InvitationJson, InviteAnswer, MembersAnswer } from "@concordat/daemon";
import { areasText, intervalText } from "@concordat/http-api/json";
import { localTimeText } from "@concordat/replica/text";
import { CommandError, formatEntries, shellWord } from "@concordat/system";
import { formatTable } from "../terminal/table.js";
import { typedOrigin, usageError } from "../terminal/usage-error.js";
import { areasOrNone, GIVES_HELP, parseAreaList } from "./area-options.js";
import { defineCommand } from "./command-context.js";
import { EXPECT_EVERY_HELP, parseExpectEvery } from "./expect-every.js";
import { withMembers } from "./with-members.js";

const timeText = (at: string): string => localTimeText(Date.parse(at) * 1_000);

export const addInvite = (program: Command): void => {
  const invite = program
    .command("invite")
    .description("Print a token that lets one new node join the cluster.")
    .option(
      "--origin <repl://host:port>",
      "The address that the new node uses to reach this node. Defaults to this node's origin.",
    )
    .option(
      "--name <name>",
      "The name of the new node if it is outbound-only (behind NAT). Defaults to its host name plus six digits.",
    )
    .option("--ttl <duration>", "How long the token is valid, up to 7d.", "1h")
    .option("--require-approval", "Admit the new node only after `concordat members approve`.")
    .option("--read-only", "Make the new node read-only: it receives changes but rejects writes.")
    .option(
      "--reads <areas>",
      "Make the new node a site: an outbound-only partial replica that holds only the entries in these comma-separated areas.",
      parseAreaList,
    )
    .option(
      "--writes <areas>",
      "The areas in which the site may create and change entries. They must also be listed in --reads. Defaults to none.",
      parseAreaList,
    )
    .option("--gives <areas>", `${GIVES_HELP} The default is none.`, parseAreaList)
    .option(
      "--attribute <name>",
      "The attribute that holds an entry's area (the partition key). Defaults to the attribute that other sites use, or to area.",
    )
    .option("--expect-every <duration>", EXPECT_EVERY_HELP);
  const example = "concordat invite --ttl 15m\nconcordat invite --name shop-7 --reads all,shop-7 --writes shop-7";
  defineCommand(invite, example, async (context, options) => {
    const { origin, name, ttl, requireApproval, readOnly, reads, attribute, expectEvery } = options;
    const writes = areasOrNone(options.writes);
    const gives = areasOrNone(options.gives);
    if (reads === undefined && (writes ?? gives ?? attribute ?? expectEvery) !== undefined)
      throw usageError(
        "--writes, --gives, --attribute and --expect-every apply only to a site.",
        "Use --reads to list the areas that the site holds.",
      );
    if (readOnly && writes?.length) throw usageError("--read-only cannot be combined with --writes.");
    const reached = origin === undefined ? undefined : typedOrigin(origin, "--origin").text;
    const body = {
      name: name === undefined ? undefined : typedName(name),
      ttlMs: ttlOf(ttl),
      origin: reached,
      requiresApproval: requireApproval,
      readOnly,
      reads,
      writes,
      gives,
      attribute,
      expectEveryMs: parseExpectEvery(expectEvery ?? "never") || undefined,
    };
    const [{ removal, members }, answer] = await withMembers(context, async (daemon) => [
      await daemon.json<MembersAnswer>({ method: "GET", path: "/v1/admin/members" }),
      await daemon.json<InviteAnswer>({ method: "POST", path: "/v1/admin/invitations", body }),
    ]);
    return {
      json: [answer],
      lines: [answer.token],
      says: [
        ...(removal
          ? ["This node was removed from its cluster, so the token is for a new cluster that starts with this node."]
          : []),
        ...siteLines(answer),
        `This token lets one ${answer.site ? "site" : "node"} join until ${timeText(answer.expiresAt)}. On the new machine, run:`,
        ...(name === undefined && answer.site === undefined
          ? [
              `  concordat join ${answer.token} --origin repl://ITS-NAME:8444`,
              "If the new machine has no open port (for example behind NAT), omit --origin to make it outbound-only.",
            ]
          : [`  concordat join ${answer.token}`]),
        "That command sets up a server. An application passes the token to members.join() instead.",
      ],
      notes: warningsOf(answer, removal ? [] : members),
    };
  });
  addList(invite);
  addRevoke(invite);
};

/** Returns a warning if the new node's name is already taken. */
const warningsOf = ({ name }: InviteAnswer, members: MembersAnswer["members"]): readonly string[] =>
  name !== undefined && members.some(({ origin }) => origin === name)
    ? [
        `Warning: the name ${name} is taken, so no other node can join with this token. Choose another --name, or run \`concordat members remove ${shellWord(name)}\` if the new node replaces that member.`,
      ]
    : [];

const siteLines = ({ site, expectEverySeconds, entriesWithoutArea: count = 0 }: InviteAnswer): readonly string[] => {
  if (site === undefined) return [];
  const unplaced = `${formatEntries(count)} ${count === 1 ? "has" : "have"} no string value in ${site.attribute}, so no site will receive ${count === 1 ? "it" : "them"}.`;
  return [
    `The site ${areasText(site)}.`,
    ...(expectEverySeconds ? [`It is expected to connect every ${intervalText(expectEverySeconds * 1_000)}.`] : []),
    ...(count > 0 ? [unplaced] : []),
  ];
};

const typedName = (name: string): string => {
  const parsed = parseCallerName(name);
  if (parsed.ok) return parsed.origin.text;
  throw usageError(`--name: ${parsed.reason}.`);
};

const TTL_MAX_MS = 7 * 86_400_000;

const ttlOf = (ttl: string): number => {
  const parsed = parseDuration(ttl);
  if (!parsed.ok) throw usageError(`--ttl: ${parsed.reason}.`);
  if (parsed.ms >= 1_000 && parsed.ms <= TTL_MAX_MS) return parsed.ms;
  throw usageError(`--ttl must be between 1s and 7d, but got ${ttl}.`);
};

const addList = (invite: Command): void => {
  const command = invite.command("list").description("List open and used invitations, without their tokens.");
  defineCommand(command, "concordat invite list", async (context) => {
    const { invitations } = await withMembers(context, (daemon) =>
      daemon.json<{ invitations: readonly InvitationJson[] }>({ method: "GET", path: "/v1/admin/invitations" }),
    );
    if (invitations.length === 0)
      return { json: [], notes: ["There are no invitations. To create one, run: concordat invite"] };
    const rows = invitations.map(({ id, expiresAt, usedBy, name = "" }) => [
      id,
      timeText(expiresAt),
      usedBy ?? "unused",
      name,
    ]);
    return {
      json: invitations,
      lines: formatTable([["ID", "EXPIRES", "USED BY", "NAME"], ...rows], context.terminal.style.width),
    };
  });
};

const addRevoke = (invite: Command): void => {
  const command = invite.command("revoke").description("Revoke an invitation.").argument("<id>");
  defineCommand(command, "concordat invite revoke 1f0c9a3be2d47786", async (context, _, id) => {
    const { revoked } = await withMembers(context, (daemon) =>
      daemon.json<{ revoked: boolean }>({ method: "DELETE", path: `/v1/admin/invitations/${encodeURIComponent(id)}` }),
    );
    if (revoked) return { json: [{ revoked: id }], says: [`Revoked invitation ${id}.`] };
    throw new CommandError(`Invitation ${id} does not exist.`, {
      code: "failed",
      remedy: "To list the invitations, run: concordat invite list",
    });
  });
};
