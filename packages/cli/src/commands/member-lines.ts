import type { MemberJson, MembersAnswer } from "@concordat/daemon";
import { localTimeText } from "@concordat/replica/text";
import { shellWord } from "@concordat/storage/operating-system";
import { REPORT_FRESH_MS } from "../client/offline-writers.js";
import { agoText } from "../terminal/ago-text.js";
import { fittedTable } from "../terminal/table.js";
import { type ContactedSite, siteLines } from "./site-lines.js";

const HEADER = ["ORIGIN", "ID", "ROLE", "STATE", "VERSION", "ATTENTION"];

/**
 * Formats a table of full nodes and a table of sites, followed by one line for each action that an operator has to
 * take.
 */
export const memberLines = (
  { members, waiting, approved = [], recoveries, isInUseElsewhere, original, removal }: MembersAnswer,
  nowMs: number,
  width?: number,
): string[] => {
  // `contact` is absent if the command runs on a site. Sites then appear in the first table.
  const sites = members.filter((member): member is ContactedSite => member.contact !== undefined);
  const others = members.filter(({ contact }) => contact === undefined);
  const rows = others.map((member) => [
    member.origin ?? member.id,
    member.id,
    memberRole(member),
    memberState(member, nowMs),
    member.report?.version ?? "",
    member.report?.worst ?? "",
  ]);
  return [
    ...(rows.length === 0 ? [] : fittedTable([HEADER, ...rows], ["ID", "VERSION", "ROLE"], width)),
    ...(sites.length === 0 ? [] : ["", ...siteLines(sites, nowMs, width)]),
    ...(removal ? [removalLine(removal)] : []),
    ...waiting.map(
      (name) => `${name} is waiting for approval. To admit it, run: concordat members approve ${shellWord(name)}`,
    ),
    ...approved.map((name) => `${name} is approved, and will join the next time it connects.`),
    ...recoveries.map(
      (name) =>
        `${name} made itself an administrator because no administrators were left. ` +
        `If you expected this, run: concordat members approve ${shellWord(name)}`,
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

export const memberRole = ({ role, site }: MemberJson): string => (site ? "site" : role);

export const memberState = ({ isSelf, answers, report }: MemberJson, nowMs: number): string => {
  if (isSelf) return "this node";
  if (answers === false) return report === undefined ? "unreachable" : `unreachable, seen ${agoText(report.at, nowMs)}`;
  if (report === undefined) return "no report yet";
  return nowMs - Date.parse(report.at) < REPORT_FRESH_MS ? "up" : `seen ${agoText(report.at, nowMs)}`;
};

const CERTIFICATE_KEYS = {
  "mutual-pull": "partner_cert",
  pull: "supplier_cert",
  "allow-pull": "consumer_cert",
} as const;

/** Formats the other members as partner tables for `server.toml`. */
export const partnerTables = (members: readonly MemberJson[]): string[] => {
  const isReader = members.some(({ isSelf, role }) => isSelf && role === "reader");
  return members.flatMap(({ isSelf, origin, role, certificates }) => {
    const [certificate] = certificates;
    // An outbound-only node has no address, so it cannot have a partner table.
    if (isSelf || !origin?.includes("://") || certificate === undefined || (isReader && role === "reader")) return [];
    const type = role === "reader" ? "allow-pull" : isReader ? "pull" : "mutual-pull";
    return [`[replication."${origin}"]`, `type = "${type}"`, `${CERTIFICATE_KEYS[type]} = "${certificate}"`, ""];
  });
};
