import type { MemberJson } from "@concordat/daemon";
import type { SiteContactJson } from "@concordat/http-api/json";
import { formatCount } from "@concordat/system";
import { agoText } from "../terminal/ago-text.js";
import { fittedTable } from "../terminal/table.js";

/** A site with its contact information, as listed by a full node that runs this version. */
export type ContactedSite = MemberJson & { readonly contact: SiteContactJson };

const HEADER = ["SITE", "STATE", "WRITES ARRIVED", "FOLLOWS", "VERSION", "ATTENTION"];

/** Formats a table of the sites, followed by a summary line with their counts. */
export const siteLines = (sites: readonly ContactedSite[], nowMs: number, width?: number): string[] => {
  const rows = sites.map((site) => [
    site.origin ?? site.id,
    siteState(site.contact, nowMs),
    writesArrivedText(site, nowMs),
    site.contact.follows?.replace("repl://", "") ?? "",
    site.contact.version ?? "",
    attentionOf(site),
  ]);
  return [...fittedTable([HEADER, ...rows], ["VERSION", "FOLLOWS", "WRITES ARRIVED"], width), summaryOf(sites)];
};

/** A site disconnects briefly when it switches hubs or downloads a new copy of its data. */
const MOMENT_MS = 5_000;

export const siteState = ({ isOnline, isStalled, lastSeenAt }: SiteContactJson, nowMs: number): string => {
  if (isOnline) return "online";
  if (lastSeenAt === undefined) return "not seen yet";
  if (isStalled) return `not replicating, seen ${agoText(lastSeenAt, nowMs)}`;
  return nowMs - Date.parse(lastSeenAt) < MOMENT_MS
    ? "just disconnected"
    : `offline, seen ${agoText(lastSeenAt, nowMs)}`;
};

export const writesArrivedText = ({ contact, role }: ContactedSite, nowMs: number): string => {
  const { isOnline, lastSeenAt, writesArrivedUntil } = contact;
  if (writesArrivedUntil === undefined) return role === "reader" ? "-" : "unknown";
  return isOnline && writesArrivedUntil === lastSeenAt ? "all" : `until ${agoText(writesArrivedUntil, nowMs)}`;
};

const attentionOf = ({ contact: { isOverdue, writesWaitingAt }, isRetiring, report }: ContactedSite): string =>
  [
    ...(report?.worst ? [report.worst] : []),
    ...(isOverdue ? ["overdue"] : []),
    ...(writesWaitingAt.length > 0 ? ["writes waiting"] : []),
    ...(isRetiring ? ["retiring"] : []),
  ].join(", ");

const summaryOf = (sites: readonly ContactedSite[]): string => {
  const count = (is: (site: ContactedSite) => boolean, label: string): string[] => {
    const { length } = sites.filter(is);
    return length === 0 ? [] : [`${formatCount(length)} ${label}`];
  };
  const counts = [
    ...count(({ contact }) => contact.isOnline, "online"),
    ...count(({ contact }) => contact.isStalled === true, "not replicating"),
    ...count(({ contact }) => !contact.isOnline && !contact.isStalled, "offline"),
    ...count(({ contact }) => contact.isOverdue, "overdue"),
    ...count(({ contact }) => contact.writesWaitingAt.length > 0, "with waiting writes"),
    ...count(({ report }) => report?.worst !== undefined, "with problems"),
  ];
  return `${formatCount(sites.length)} ${sites.length === 1 ? "site" : "sites"}: ${counts.join(", ")}.`;
};
