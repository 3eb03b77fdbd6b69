import type { MemberJson, MembersAnswer } from "@concordat/daemon";
import { areasText } from "@concordat/http-api/json";
import { localTimeText } from "@concordat/replica/text";
import { formatDuration } from "@concordat/system";
import { printable } from "../terminal/printable.js";
import { formatTable } from "../terminal/table.js";

/** Members exchange reports more often than this, so an older report means that the node is offline. */
export const REPORT_FRESH_MS = 60_000;

/** Formats a table of the members, followed by one line for each action that an operator has to take. */
export const memberLines = (
  { members, waiting, approved = [], recoveries, isInUseElsewhere, original, removal }: MembersAnswer,
  nowMs: number,
): string[] => {
  const hasSites = members.some(({ site }) => site !== undefined);
  const rows = members.map((member) => [
    nameOf(member),
    member.id,
    member.site ? "site" : member.role,
    stateOf(member, nowMs),
    member.report?.worst ?? "",
    member.report?.version ?? "",
    member.report?.certificateEnds.slice(0, 10) ?? "",
    pullsFrom(member),
    ...(hasSites
      ? [member.isRetiring ? "none (retiring)" : member.site ? printable(areasText(member.site)) : "all of them"]
      : []),
  ]);
  const header = ["ORIGIN", "ID", "ROLE", "STATE", "ATTENTION", "VERSION", "CERTIFICATE UNTIL", "PULLS FROM"];
  return [
    ...(rows.length === 0 ? [] : formatTable([hasSites ? [...header, "AREAS"] : header, ...rows])),
    ...(removal ? [removalLine(removal)] : []),
    ...waiting.map((name) => `${name} waits: concordat members approve ${name}`),
    ...approved.map((name) => `${name} is approved, and joins as soon as it asks again`),
    ...recoveries.map(
      (name) =>
        `${name} made itself an administrator since none was left: if you know of it, concordat members approve ${name}`,
    ),
    ...(original === undefined ? [] : [copyLine(original)]),
    ...(isInUseElsewhere && original === undefined
      ? ["another node has this node's membership, since its disk was copied or put back: join again with a new token"]
      : []),
  ];
};

const copyLine = (original: string): string =>
  `another machine answers at ${original} as this node: this one is a copy, and has to join under a name of its own`;

const removalLine = ({ at, by = "an administrator" }: MembersAnswer["removal"] & object): string => {
  const time = localTimeText(Date.parse(at) * 1_000);
  const who = by === "itself" ? "this node has left the topology" : `${by} removed this node from the topology`;
  return `${who} at ${time}: it is no member any more; to join again, concordat join with a new token`;
};

const nameOf = ({ origin = "(nowhere)", formerOrigins = [] }: MemberJson): string =>
  formerOrigins.length === 0 ? origin : `${origin} (was ${formerOrigins.at(-1)})`;

const stateOf = ({ isSelf, answers, report }: MemberJson, nowMs: number): string => {
  if (isSelf) return "this node";
  if (answers === false)
    return report === undefined ? "not reached" : `not reached, seen ${ageOf(report.at, nowMs)} ago`;
  if (report === undefined) return "no report yet";
  return nowMs - Date.parse(report.at) < REPORT_FRESH_MS ? "up" : `seen ${ageOf(report.at, nowMs)} ago`;
};

const pullsFrom = ({ report }: MemberJson): string =>
  (report?.pullsFrom ?? [])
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
