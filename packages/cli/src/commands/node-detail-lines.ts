import type { MemberJson, NodePartnerJson } from "@concordat/daemon";
import { areasText, type ConditionJson, intervalText, type SiteHealthJson } from "@concordat/http-api/json";
import { formatBytes, formatCount, formatDuration, formatEntries } from "@concordat/system";
import { agoText } from "../terminal/ago-text.js";
import { printable } from "../terminal/printable.js";
import { wrapped } from "../terminal/table.js";
import type { Style } from "../terminal/terminal.js";
import { memberRole, memberState } from "./member-lines.js";
import { siteState, writesArrivedText } from "./site-lines.js";
import { adviceLines, expiryText, lagText } from "./status-lines.js";

/** The output of `concordat members show --json`. */
export interface NodeDetails {
  /** Absent for a partner that is only configured in `server.toml`. */
  readonly member?: MemberJson;
  /** This node's link to the described node, if there is one. */
  readonly link?: NodePartnerJson;
  /** The conditions that this node reports about the described node. */
  readonly conditions: readonly ConditionJson[];
}

/** A label and its value. The label is not printed if there is no value. */
type Fact = readonly [label: string, value: string | false | undefined];

const LABEL_WIDTH = 18;

/**
 * Formats the output of `concordat members show`.
 *
 * @param file the configuration file, if the printed commands need `-c`
 */
export const nodeDetailLines = (details: NodeDetails, style: Style, nowMs: number, file?: string): string[] => {
  const { member, link, conditions } = details;
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ["", style.bold(title), ...lines];
  // Omit the condition that only refers to the site's own report, because the full report is printed below.
  const found = conditions.filter(({ code }) => code !== "site-trouble");
  const health = member?.contact?.health;
  return [
    style.bold(printable(member?.origin ?? link?.origin ?? member?.id ?? "")),
    ...factLines(member ? memberFacts(member, nowMs) : [["Role", "partner in server.toml"]], style),
    ...section("Link from this node", factLines(link ? linkFacts(link, nowMs) : [], style)),
    ...section(
      "Conditions on this node",
      found.flatMap((condition) => adviceLines(condition, file, style)),
    ),
    ...(health
      ? [
          ...section(`Reported by the site ${agoText(health.reportedAt, nowMs)}`, healthLines(health, style)),
          ...section("Latest warnings in the site's log", warningLines(health, style, nowMs)),
        ]
      : member?.contact
        ? ["", "The site has not sent a report since this node started."]
        : []),
  ];
};

const factLines = (facts: readonly Fact[], { width }: Style): string[] =>
  facts.flatMap(([label, value]) =>
    value ? wrapped(printable(value), width, `  ${label}`.padEnd(LABEL_WIDTH), " ".repeat(LABEL_WIDTH)) : [],
  );

const memberFacts = (member: MemberJson, nowMs: number): Fact[] => {
  const { contact, formerOrigins, id, isRetiring, joinedAt, report, site } = member;
  const expected = contact?.expectEverySeconds;
  return [
    ["ID", id],
    ["Role", memberRole(member)],
    ["State", contact ? siteState(contact, nowMs) : memberState(member, nowMs)],
    ["Attention", !contact && report?.worst],
    ["Former origins", formerOrigins?.join(", ")],
    ["Areas", isRetiring ? "none (retiring)" : site && areasText(site)],
    ["Follows", contact?.follows],
    ["Writes arrived", contact && writesArrivedText({ ...member, contact }, nowMs)],
    ["Writes waiting", contact?.writesWaitingAt.map((origin) => `on ${origin}`).join(", ")],
    ["Expected", expected !== undefined && `every ${intervalText(expected * 1_000)}`],
    ["Pulls from", !contact && report?.pullsFrom.map(pullText).join(", ")],
    ["Version", contact?.version ?? report?.version],
    ["Joined", joinedAt?.slice(0, 10)],
    ["Certificate", report && `valid until ${report.certificateEnds.slice(0, 10)}`],
  ];
};

const pullText = ({ origin, state, lagSeconds }: NonNullable<MemberJson["report"]>["pullsFrom"][number]): string => {
  const name = origin.replace("repl://", "");
  if (state !== "in-sync") return `${name} (${state})`;
  return lagSeconds ? `${name} (${lagSeconds} s behind)` : name;
};

const linkFacts = (link: NodePartnerJson, nowMs: number): Fact[] => {
  const { behindBy, certificates, direction, lag, lastPullAt, message, remedy, state } = link;
  const pulls = direction !== "supply";
  return [
    // If there is a remedy, the message is printed with the conditions instead of here.
    ["State", state === "in-sync" || remedy !== undefined ? state : `${state}. ${message}`],
    ["Direction", direction],
    ["Lag", pulls && lagText(lag)],
    ["Behind by", direction !== "pull" && lagText(behindBy)],
    ["Last pull", pulls && (lastPullAt === undefined ? "never" : agoText(lastPullAt, nowMs))],
    ["Certificate", expiryText(certificates, nowMs)],
  ];
};

const healthLines = (health: SiteHealthJson, style: Style): string[] => {
  const { clockAheadSeconds, conditions, diskFreeBytes, omittedConditions, unsentEntries } = health;
  const facts: Fact[] = [
    ["Free disk space", diskFreeBytes !== undefined && formatBytes(diskFreeBytes)],
    ["Clock", clockAheadSeconds !== undefined && clockText(clockAheadSeconds)],
    ["Unsent writes", unsentEntries !== undefined && (unsentEntries === 0 ? "none" : formatEntries(unsentEntries))],
    ["Conditions", conditions.length + omittedConditions === 0 && "none"],
  ];
  return [
    ...factLines(facts, style),
    ...conditions.flatMap((condition) => [
      "",
      (condition.severity === "note" ? style.dim : style.bad)(`  ${printable(condition.code)}`),
      ...adviceLines(condition, undefined, style),
    ]),
    ...(omittedConditions === 0 ? [] : ["", `  ${formatCount(omittedConditions)} more did not fit in the report.`]),
  ];
};

/**
 * The smallest clock offset that can be measured. The precision is limited because the site's report takes time to
 * arrive.
 */
const CLOCK_PRECISION_SECONDS = 2;

const clockText = (aheadSeconds: number): string =>
  Math.abs(aheadSeconds) < CLOCK_PRECISION_SECONDS
    ? "in sync with the full node"
    : `${formatDuration(Math.abs(aheadSeconds) * 1_000)} ${aheadSeconds > 0 ? "ahead of" : "behind"} the full node`;

const warningLines = ({ warnings }: SiteHealthJson, { width }: Style, nowMs: number): string[] =>
  warnings.flatMap(({ at, count, event, message }) => {
    const when = count === 1 ? agoText(at, nowMs) : `${formatCount(count)} times, last ${agoText(at, nowMs)}`;
    return wrapped(printable(`${event} (${when})${message === "" ? "" : `: ${message}`}`), width, "  ", "    ");
  });
