import type { MemberJson, MembersAnswer } from "@concordat/daemon";
import { localTimeText } from "@concordat/replica/text";
import { formatDuration } from "@concordat/system";
import { REPORT_FRESH_MS } from "../client/offline-writers.js";
import { formatTable } from "../terminal/table.js";
import { areasCell, type ContactedSite, siteLines } from "./site-lines.js";

/**
 * Formats a table of the full nodes and one of the sites, followed by one line for each action that an operator has to
 * take.
 */
export const memberLines = (
  { members, waiting, approved = [], recoveries, isInUseElsewhere, original, removal }: MembersAnswer,
  nowMs: number,
  width?: number,
): string[] => {
  // Sites and older daemons have no contact details, and list sites in the first table.
  const sites = members.filter((member): member is ContactedSite => member.contact !== undefined);
  const others = members.filter(({ contact }) => contact === undefined);
  const hasSites = others.some(({ site }) => site !== undefined);
  const siteNames = new Set(sites.map(({ origin }) => origin));
  const rows = others.map((member) => [
    nameOf(member),
    member.id,
    member.site ? "site" : member.role,
    stateOf(member, nowMs),
    member.report?.worst ?? "",
    member.report?.version ?? "",
    member.report?.certificateEnds.slice(0, 10) ?? "",
    pullsFrom(member, siteNames),
    ...(hasSites ? [areasCell(member)] : []),
  ]);
  const header = ["ORIGIN", "ID", "ROLE", "STATE", "ATTENTION", "VERSION", "CERTIFICATE UNTIL", "PULLS FROM"];
  return [
    ...(rows.length === 0 ? [] : formatTable([hasSites ? [...header, "AREAS"] : header, ...rows], width)),
    ...(sites.length === 0 ? [] : ["", ...siteLines(sites, nowMs, width)]),
    ...(removal ? [removalLine(removal)] : []),
    ...waiting.map((name) => `${name} is waiting for approval. To admit it, run: concordat members approve ${name}`),
    ...approved.map((name) => `${name} is approved, and will join the next time it connects.`),
    ...recoveries.map(
      (name) =>
        `${name} made itself an administrator because no other was left. If you expected this, run: concordat members approve ${name}`,
    ),
    ...(original === undefined ? [] : [copyLine(original)]),
    ...(isInUseElsewhere && original === undefined
      ? [
          "Another node is using this node's membership, because its disk was cloned or restored. Join again with a new token.",
        ]
      : []),
  ];
};

const copyLine = (original: string): string =>
  `This node is a clone of the machine that answers at ${original}. It must join the cluster under its own origin.`;

const removalLine = ({ at, by = "An administrator" }: MembersAnswer["removal"] & object): string => {
  const time = localTimeText(Date.parse(at) * 1_000);
  const who = by === "itself" ? "This node left the cluster" : `${by} removed this node from the cluster`;
  return `${who} at ${time}. To rejoin, run \`concordat join\` with a new token.`;
};

const nameOf = ({ origin = "(nowhere)", formerOrigins = [] }: MemberJson): string =>
  formerOrigins.length === 0 ? origin : `${origin} (was ${formerOrigins.at(-1)})`;

const stateOf = ({ isSelf, answers, report }: MemberJson, nowMs: number): string => {
  if (isSelf) return "this node";
  if (answers === false)
    return report === undefined ? "unreachable" : `unreachable, seen ${ageOf(report.at, nowMs)} ago`;
  if (report === undefined) return "no report yet";
  return nowMs - Date.parse(report.at) < REPORT_FRESH_MS ? "up" : `seen ${ageOf(report.at, nowMs)} ago`;
};

/** Lists the nodes that a member pulls from, except the sites that have rows of their own. */
const pullsFrom = ({ report }: MemberJson, siteNames: ReadonlySet<string | undefined>): string =>
  (report?.pullsFrom ?? [])
    .filter(({ origin }) => !siteNames.has(origin))
    .map(({ origin, state, lagSeconds }) => {
      const name = origin.replace("repl://", "");
      if (state !== "in-sync") return `${name} (${state})`;
      return lagSeconds ? `${name} (${lagSeconds} s behind)` : name;
    })
    .join(", ");

const ageOf = (at: string, nowMs: number): string => formatDuration(nowMs - Date.parse(at));

const CERTIFICATE_KEYS = {
  "mutual-pull": "partner_cert",
  pull: "supplier_cert",
  "allow-pull": "consumer_cert",
} as const;

/** Formats the other members as tables for `server.toml`. */
export const partnerTables = (members: readonly MemberJson[]): string[] => {
  const isReader = members.some(({ isSelf, role }) => isSelf && role === "reader");
  return members.flatMap(({ isSelf, origin, role, certificates }) => {
    const [certificate] = certificates;
    // An outbound-only node has no address, so it cannot be configured as a table.
    if (isSelf || !origin?.includes("://") || certificate === undefined || (isReader && role === "reader")) return [];
    const type = role === "reader" ? "allow-pull" : isReader ? "pull" : "mutual-pull";
    return [`[replication."${origin}"]`, `type = "${type}"`, `${CERTIFICATE_KEYS[type]} = "${certificate}"`, ""];
  });
};
