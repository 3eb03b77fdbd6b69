import type { PartnerStatus, ReplicaStatus } from "@concordat/replica";
import type { Condition } from "../health/condition.js";
import { CONDITION_KINDS, type ConditionKind } from "../health/condition-kinds.js";
import type { NodeFacts } from "../health/health-facts.js";
import { remedyText } from "../health/remedy.js";
import { sitesOnlineElsewhere } from "../health/silent-sites.js";
import { isRetiring } from "../health/site-conditions.js";

/** Returns whether a condition requires the operator to act. */
export const isTrouble = ({ code, severity }: Pick<Condition, "code" | "severity">): boolean =>
  severity !== "note" && CONDITION_KINDS[code].degrades;

export const verdictOf = (
  { partners, refresh, site, totals }: ReplicaStatus,
  conditions: readonly Condition[],
  node?: NodeFacts,
): string => {
  const holding = `holding ${counted(totals.liveEntries, "entry", "entries")}${site && !isRetiring(site) ? inAreas(site.reads) : ""}`;
  if (refresh) return `Refreshing from ${refresh.origin}, ${shareOf(refresh.entries, refresh.entriesEstimate)}.`;

  const [worst, ...others] = conditions.filter(isTrouble);
  if (worst) return `Attention: ${headlineOf(worst)}${andMore(otherTasks(worst, others))}; ${holding}.`;
  if (partners.length === 0) return `Running without partners, ${holding}.`;

  // On a site, ignore the links to full nodes other than its hub, because those links are expected to be on standby.
  const relevant = site
    ? partners.filter(({ origin, state }) => state !== "away" || origin === site.follows)
    : partners;
  return `${linksText(relevant, node)}, ${holding}.`;
};

/** Summarizes the state of healthy links. The summary uses the word "all" only if every partner is connected. */
const linksText = (partners: readonly PartnerStatus[], node: NodeFacts | undefined): string => {
  const elsewhere = sitesOnlineElsewhere(node);
  const present = partners.filter((partner) => !isAbsent(partner));
  const missing = partners.filter((partner) => isAbsent(partner) && !elsewhere.has(partner.origin));
  const elsewhereCount = partners.length - present.length - missing.length;
  const remarks = [
    ...(missing.length > 0 && (present.length > 0 || missing.every(({ site }) => site))
      ? [missingText(missing, node)]
      : []),
    ...(elsewhereCount > 0 ? [counted(elsewhereCount, "site follows another node", "sites follow other nodes")] : []),
  ];
  const remark = remarks.length === 0 ? "" : ` (${remarks.join("; ")})`;
  if (present.length === 0) return `No partner is connected at the moment${remark}`;

  const pulled = present.filter(({ state }) => state !== "supply-only");
  if (pulled.length === 0) return `Supplying ${counted(present.length, "partner", "partners")}${remark}`;
  const inSync = pulled.filter(({ state }) => state === "in-sync").length;
  const total = counted(pulled.length + missing.length, "partner", "partners");
  if (inSync < pulled.length || missing.length > 0) {
    const others = missing.length === 0 ? "the rest" : (pulled.length - inSync).toLocaleString("en");
    const catchingUp = inSync < pulled.length ? ` and catching up with ${others}` : "";
    return `In sync with ${inSync.toLocaleString("en")} of ${total}${catchingUp}${remark}`;
  }
  if (pulled.length === 1) return `In sync with ${pulled[0]?.origin}${remark}`;
  // Omit "all" if a supply-only partner is not currently pulling, because that partner may be offline.
  const isAll =
    remark === "" && present.every(({ state, isPulling }) => state !== "supply-only" || isPulling !== false);
  if (isAll && pulled.length === 2) return "In sync with both partners";
  return `In sync with ${isAll ? "all " : ""}${total}${remark}`;
};

/**
 * Returns whether a partner is outbound-only and not connected. A site that is downloading a new copy of its data
 * counts as connected.
 */
const isAbsent = ({ isPulling, origin, site, state }: PartnerStatus): boolean =>
  state === "away" ? !(site && isPulling) : state === "supply-only" && isPulling === false && isOutboundOnly(origin);

const isOutboundOnly = (origin: string): boolean => !origin.includes("://");

/** The maximum number of disconnected partners to list by name in the summary. */
const PARTNERS_NAMED_MAX = 3;

const missingText = (missing: readonly PartnerStatus[], node: NodeFacts | undefined): string => {
  // Use "offline" only for sites. The daemon cannot tell whether any other partner is connected to a different node.
  const state = node?.sites && missing.every(({ site }) => site) ? "offline" : "not connected";
  const names = missing.map(({ origin }) => origin);
  const subject = names.length > PARTNERS_NAMED_MAX ? names.length.toLocaleString("en") : names.join(", ");
  return `${subject} ${names.length === 1 ? "is" : "are"} ${state}`;
};

/** The maximum number of areas to list by name in the summary. */
const AREAS_NAMED_MAX = 4;

const inAreas = (areas: readonly string[]): string =>
  areas.length > AREAS_NAMED_MAX
    ? ` in ${areas.length} areas`
    : ` in the ${areas.length === 1 ? "area" : "areas"} ${areas.join(", ")}`;

const headlineOf = ({ code, about, message, headline }: Condition): string => {
  const kind: ConditionKind = CONDITION_KINDS[code];
  return headline ?? kind.headline?.replace("*", () => about) ?? message;
};

/** Counts the problems other than the worst one. Conditions with the same remedy are counted once. */
const otherTasks = (worst: Condition, others: readonly Condition[]): number =>
  new Set([worst, ...others].map(({ remedy }) => remedyText(remedy))).size - 1;

const andMore = (count: number): string =>
  count === 0 ? "" : ` (and ${count} more ${count === 1 ? "problem" : "problems"})`;

const counted = (count: number, one: string, many: string): string =>
  `${count.toLocaleString("en")} ${count === 1 ? one : many}`;

const shareOf = (entries: number, estimate: number): string =>
  `${entries.toLocaleString("en")} of about ${counted(Math.max(entries, estimate), "entry", "entries")}`;
