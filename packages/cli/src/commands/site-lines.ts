import type { MemberJson } from "@concordat/daemon";
import { areasText, intervalText, type SiteContactJson } from "@concordat/http-api/json";
import { formatCount, formatDuration } from "@concordat/system";
import { printable } from "../terminal/printable.js";
import { formatTable } from "../terminal/table.js";

/** A site as a full node of this version lists it. */
export type ContactedSite = MemberJson & { readonly contact: SiteContactJson };

const HEADER = ["SITE", "ID", "STATE", "WRITES ARRIVED", "FOLLOWS", "VERSION", "EXPECTED", "ATTENTION", "AREAS"];

/** Formats a table of the sites, followed by a line that counts them. */
export const siteLines = (sites: readonly ContactedSite[], nowMs: number, width?: number): string[] => {
  const ago = (at: string): string => `${formatDuration(Math.max(0, nowMs - Date.parse(at)))} ago`;
  const rows = sites.map((member) => {
    const { expectEverySeconds, follows = "", isOnline, lastSeenAt, version = "", writesArrivedUntil } = member.contact;
    const unknown = member.role === "reader" ? "-" : "unknown";
    return [
      member.origin ?? "(nowhere)",
      member.id,
      isOnline ? "online" : lastSeenAt === undefined ? "not seen yet" : `offline, seen ${ago(lastSeenAt)}`,
      writesArrivedUntil === undefined
        ? unknown
        : isCurrent(member.contact)
          ? "all"
          : `until ${ago(writesArrivedUntil)}`,
      follows.replace("repl://", ""),
      printable(version),
      expectEverySeconds === undefined ? "" : `every ${intervalText(expectEverySeconds * 1_000)}`,
      attentionOf(member, ago),
      areasCell(member),
    ];
  });
  return [...formatTable([HEADER, ...rows], width), summaryOf(sites.map(({ contact }) => contact))];
};

/** Formats the areas of a member. */
export const areasCell = ({ isRetiring, site }: MemberJson): string =>
  isRetiring ? "none (retiring)" : site ? printable(areasText(site)) : "all areas";

const isCurrent = ({ isOnline, lastSeenAt, writesArrivedUntil }: SiteContactJson): boolean =>
  isOnline && writesArrivedUntil === lastSeenAt;

const attentionOf = (
  { contact: { isOnline, isOverdue, writesWaitingAt }, report }: ContactedSite,
  ago: (at: string) => string,
): string =>
  [
    ...(isOverdue ? ["overdue"] : []),
    ...(writesWaitingAt.length > 0
      ? [`writes waiting on ${writesWaitingAt.join(", ").replaceAll("repl://", "")}`]
      : []),
    // An idle site reports its own conditions only rarely, so the age matters.
    ...(isOnline && report?.worst ? [`${printable(report.worst)} (${ago(report.at)})`] : []),
  ].join("; ");

const summaryOf = (contacts: readonly SiteContactJson[]): string => {
  const count = (is: (contact: SiteContactJson) => boolean, label: string): string[] => {
    const { length } = contacts.filter(is);
    return length === 0 ? [] : [`${formatCount(length)} ${label}`];
  };
  const counts = [
    ...count(({ isOnline }) => isOnline, "online"),
    ...count(({ isOnline }) => !isOnline, "offline"),
    ...count(({ isOverdue }) => isOverdue, "overdue"),
    ...count(({ writesWaitingAt }) => writesWaitingAt.length > 0, "with waiting writes"),
  ];
  return `${formatCount(contacts.length)} ${contacts.length === 1 ? "site" : "sites"}: ${counts.join(", ")}.`;
};
