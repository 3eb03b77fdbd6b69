import type { ReplicaStatus } from "@concordat/replica";
import type { Condition } from "../health/condition.js";
import { CONDITION_KINDS, type ConditionKind } from "../health/condition-kinds.js";
import { remedyText } from "../health/remedy.js";

/** Returns whether a condition requires the operator to act. */
export const isTrouble = ({ code, severity }: Pick<Condition, "code" | "severity">): boolean =>
  severity !== "note" && CONDITION_KINDS[code].degrades;

export const verdictOf = (
  { partners, refresh, site, totals }: ReplicaStatus,
  conditions: readonly Condition[],
): string => {
  const holding = `holding ${counted(totals.liveEntries, "entry", "entries")}${site ? inAreas(site.reads) : ""}`;
  if (refresh) return `Refreshing from ${refresh.origin}, ${shareOf(refresh.entries, refresh.entriesEstimate)}.`;

  const [worst, ...others] = conditions.filter(isTrouble);
  if (worst) return `Attention: ${headlineOf(worst)}${andMore(otherTasks(worst, others))}; ${holding}.`;
  if (partners.length === 0) return `Running without partners, ${holding}.`;

  const present = partners.filter(({ state }) => state !== "away");
  if (present.length === 0) return `No partner is connected at the moment, ${holding}.`;

  const pulled = present.filter(({ state }) => state !== "supply-only");
  if (pulled.length === 0) return `Supplying ${counted(present.length, "partner", "partners")}, ${holding}.`;
  const inSync = pulled.filter(({ state }) => state === "in-sync").length;
  const all = counted(pulled.length, "partner", "partners");
  if (inSync === pulled.length)
    return `In sync with ${pulled.length === 1 ? pulled[0]?.origin : `all ${all}`}, ${holding}.`;
  return `In sync with ${inSync} of ${all} and catching up with the rest, ${holding}.`;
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

/** Counts the additional problems. Conditions that share a remedy count as one. */
const otherTasks = (worst: Condition, others: readonly Condition[]): number =>
  new Set([worst, ...others].map(({ remedy }) => remedyText(remedy))).size - 1;

const andMore = (count: number): string =>
  count === 0 ? "" : ` (and ${count} more ${count === 1 ? "problem" : "problems"})`;

const counted = (count: number, one: string, many: string): string =>
  `${count.toLocaleString("en")} ${count === 1 ? one : many}`;

const shareOf = (entries: number, estimate: number): string =>
  `${entries.toLocaleString("en")} of about ${counted(Math.max(entries, estimate), "entry", "entries")}`;
