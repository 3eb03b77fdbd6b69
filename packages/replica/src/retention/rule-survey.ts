import type { RetentionReport } from "../api/retention.js";
import type { Queries } from "../query/queries.js";
import type { RuleRecord } from "./job-record.js";
import { type AgeLimits, oldEntries } from "./old-entries.js";
import type { ParsedRule } from "./parsed-rule.js";

export type DueCounts = Pick<RetentionReport, "due" | "children" | "held">;

export const NOTHING_DUE: DueCounts = {
  due: 0,
  children: 0,
  held: { recent: 0, referenced: 0, conflict: 0, oversized: 0 },
};

/** Returns the limits of a rule at a time. An entry must be old by both its date and its creation. */
export const ageLimitsAt = (timeMs: number, { keepMs }: ParsedRule, releasedMicros: number): AgeLimits => ({
  cutoffMs: Math.floor(timeMs - keepMs),
  createdMicrosMax: Math.max((timeMs - keepMs) * 1_000, releasedMicros),
});

export const countDue = async (queries: Queries, rule: ParsedRule, limits: AgeLimits): Promise<DueCounts> => {
  const counts = { ...NOTHING_DUE, held: { ...NOTHING_DUE.held } };
  for await (const { family } of oldEntries(queries, rule, limits)) {
    if (typeof family === "string") counts.held[family] += 1;
    else {
      counts.due += 1;
      counts.children += family.length - 1;
    }
  }
  return counts;
};

/**
 * Returns whether an unconfirmed rule would delete an entry that was already past its date when the rule was added.
 * This is checked before every pass, because such an entry may arrive from a partner or stop being held at any time.
 */
export const needsConfirmation = async (
  queries: Queries,
  rule: ParsedRule,
  { unconfirmedMicros }: RuleRecord,
  { cutoffMs, createdMicrosMax }: AgeLimits,
  pause: () => Promise<void>,
): Promise<boolean> => {
  if (unconfirmedMicros === undefined) return false;
  const limits = {
    cutoffMs: Math.min(cutoffMs, unconfirmedMicros / 1_000 - rule.keepMs),
    createdMicrosMax: Math.min(createdMicrosMax, unconfirmedMicros),
  };
  for await (const { family } of oldEntries(queries, rule, limits, pause)) if (typeof family !== "string") return true;
  return false;
};
