import type { RetentionReport } from "../api/retention.js";
import type { SupplierState } from "../database/supplier-state.js";
import { type ActiveRule, DeletionOrder, type OrderContext } from "./deletion-order.js";
import type { RuleRecord } from "./job-record.js";
import { type AgeLimits, countInvalidDates, isDue, oldEntries } from "./old-entries.js";
import type { ParsedRule } from "./parsed-rule.js";

export type DueCounts = Pick<RetentionReport, "due" | "children" | "held" | "invalidDates">;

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

/** Returns the last time, up to `timeMs`, at which the database was current with all of the suppliers. */
export const syncedTime = (timeMs: number, suppliers: readonly SupplierState[]): number =>
  Math.min(timeMs, ...suppliers.map(({ currentAtMs }) => currentAtMs));

export const countDue = async (context: OrderContext, active: ActiveRule): Promise<DueCounts> => {
  const counts = { ...NOTHING_DUE, held: { ...NOTHING_DUE.held } };
  for await (const step of new DeletionOrder(context).steps(active)) {
    if (step.kind === "held") counts.held[step.hold] = (counts.held[step.hold] ?? 0) + 1;
    if (step.kind !== "due") continue;
    counts.due += 1;
    counts.children += step.children;
  }
  const invalidDates = await countInvalidDates(context.queries, active.rule);
  return { ...counts, ...(invalidDates > 0 && { invalidDates }) };
};

/** Returns whether an entry is due by the rule's limits, but was not yet due by the limits `synced`. */
export const hasUnsynced = async (
  { pause, queries }: Omit<OrderContext, "activeRule">,
  { rule, limits }: ActiveRule,
  synced: AgeLimits,
): Promise<boolean> => {
  if (synced.cutoffMs === limits.cutoffMs) return false;
  for await (const entry of oldEntries(queries, rule, limits, pause))
    if (isDue(entry, limits) && !isDue(entry, synced)) return true;
  return false;
};

/**
 * Returns whether an unconfirmed rule would delete an entry that was already past its date when the rule was added.
 * This is checked before every pass, because such an entry may arrive from a partner or stop being held at any time.
 */
export const needsConfirmation = async (
  context: OrderContext,
  { rule, limits: { cutoffMs, createdMicrosMax } }: ActiveRule,
  { unconfirmedMicros }: RuleRecord,
): Promise<boolean> => {
  if (unconfirmedMicros === undefined) return false;
  const limits = {
    cutoffMs: Math.min(cutoffMs, unconfirmedMicros / 1_000 - rule.keepMs),
    createdMicrosMax: Math.min(createdMicrosMax, unconfirmedMicros),
  };
  for await (const { kind } of new DeletionOrder(context).steps({ rule, limits })) if (kind === "due") return true;
  return false;
};
