import type { Command } from "@commander-js/extra-typings";
import { parseCallerName, parseDuration } from "@concordat/config";
import type { InvitationJson, InviteAnswer, MembersAnswer } from "@concordat/daemon";
import { areasText } from "@concordat/http-api/json";
import { localTimeText } from "@concordat/replica/text";
import { CommandError, formatEntries } from "@concordat/system";
import { formatTable } from "../terminal/table.js";
import { typedOrigin, usageError } from "../terminal/usage-error.js";
import { areasOrNone, GIVES_HELP, parseAreaList } from "./area-options.js";
import { defineCommand } from "./command-context.js";
import { withMembers } from "./with-members.js";

const timeText = (at: string): string => localTimeText(Date.parse(at) * 1_000);

export const addInvite = (program: Command): void => {
  const invite = program
    .command("invite")
    .description("print a token with which one more node can join")
    .option(
      "--origin <repl://host:port>",
      "the address at which the new node reaches this one; default: this node's origin",
    )
    .option("--name <name>", "what the new node goes by if it has no open port; default: its host name and six digits")
    .option("--ttl <duration>", "how long the token is valid", "1h")
    .option("--require-approval", "admit the node only after members approve")
    .option("--read-only", "the new node only receives changes, and refuses writes")
    .option(
      "--reads <areas>",
      "make it a site, which holds only the entries of these areas and has no open port",
      parseAreaList,
    )
    .option(
      "--writes <areas>",
      "those of them that the site may change, and creates its entries in; default: none",
      parseAreaList,
    )
    .option("--gives <areas>", `${GIVES_HELP} The default is any area.`, parseAreaList)
    .option(
      "--attribute <name>",
      "the attribute whose text is the area of an entry; default: that of the other sites, or area",
    );
  const example = "concordat invite --ttl 15m\nconcordat invite --name shop-7 --reads all,shop-7 --writes shop-7";
  defineCommand(invite, example, async (context, options) => {
    const { origin, name, ttl, requireApproval, readOnly, reads, attribute } = options;
    const writes = areasOrNone(options.writes);
    const gives = areasOrNone(options.gives);
    if (reads === undefined && (writes ?? gives ?? attribute) !== undefined)
      throw usageError("--writes, --gives and --attribute are for a site", "name the areas that it holds with --reads");
    if (readOnly && writes?.length) throw usageError("--read-only cannot be combined with --writes");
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
    };
    const [{ removal }, answer] = await withMembers(context, async (daemon) => [
      await daemon.json<MembersAnswer>({ method: "GET", path: "/v1/admin/members" }),
      await daemon.json<InviteAnswer>({ method: "POST", path: "/v1/admin/invitations", body }),
    ]);
    return {
      json: [answer],
      lines: [answer.token],
      says: [
        ...(removal ? ["this node was removed from its topology: the token is for a new one, which begins here"] : []),
        ...siteLines(answer),
        `this token lets one ${answer.site ? "site" : "node"} join, until ${timeText(answer.expiresAt)}:`,
        // The trailing shell comment stops `namingFile` from adding this node's `-c` option to a command for another
        // machine.
        ...(name === undefined && answer.site === undefined
          ? [
              `  concordat join ${answer.token} --origin repl://ITS-NAME:8444   # on the new machine`,
              "if no port is open there, leave --origin out: the new node then connects to the others",
            ]
          : [`  concordat join ${answer.token}   # on the new machine`]),
      ],
    };
  });
  addList(invite);
  addRevoke(invite);
};

const GIVES_HINT = "This site can move its entries to any area. To limit that, pass --gives.";

const siteLines = ({ site, entriesWithoutArea: count = 0 }: InviteAnswer): readonly string[] => {
  if (site === undefined) return [];
  const unplaced = `${formatEntries(count)} ${count === 1 ? "has" : "have"} no text in ${site.attribute}: no site gets ${count === 1 ? "it" : "them"}`;
  return [
    `the site ${areasText(site)}`,
    ...(count > 0 ? [unplaced] : []),
    ...(site.writes.length > 0 && site.gives === undefined ? [GIVES_HINT] : []),
  ];
};

const typedName = (name: string): string => {
  const parsed = parseCallerName(name);
  if (parsed.ok) return parsed.origin.text;
  throw usageError(`--name: ${parsed.reason}`);
};

const TTL_MAX_MS = 7 * 86_400_000;

const ttlOf = (ttl: string): number => {
  const parsed = parseDuration(ttl);
  if (!parsed.ok) throw usageError(`--ttl: ${parsed.reason}`);
  if (parsed.ms >= 1_000 && parsed.ms <= TTL_MAX_MS) return parsed.ms;
  throw usageError(`--ttl: a token is valid for 1s to 7d, not for ${ttl}`);
};

const addList = (invite: Command): void => {
  const command = invite.command("list").description("print open and used invitations, without their tokens");
  defineCommand(command, "concordat invite list", async (context) => {
    const { invitations } = await withMembers(context, (daemon) =>
      daemon.json<{ invitations: readonly InvitationJson[] }>({ method: "GET", path: "/v1/admin/invitations" }),
    );
    if (invitations.length === 0) return { json: [], notes: ["there are no invitations: concordat invite"] };
    const rows = invitations.map(({ id, expiresAt, usedBy }) => [id, timeText(expiresAt), usedBy ?? "no node yet"]);
    return { json: invitations, lines: formatTable([["ID", "EXPIRES", "USED BY"], ...rows]) };
  });
};

const addRevoke = (invite: Command): void => {
  const command = invite.command("revoke").description("revoke an invitation").argument("<id>");
  defineCommand(command, "concordat invite revoke 1f0c9a3be2d47786", async (context, _, id) => {
    const { revoked } = await withMembers(context, (daemon) =>
      daemon.json<{ revoked: boolean }>({ method: "DELETE", path: `/v1/admin/invitations/${encodeURIComponent(id)}` }),
    );
    if (revoked) return { json: [{ revoked: id }], says: [`revoked ${id}`] };
    throw new CommandError(`there is no invitation ${id}`, { code: "failed", remedy: "concordat invite list" });
  });
};
