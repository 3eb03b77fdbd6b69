import type { RetentionStatus, RunRetentionOptions } from "../api/retention.js";
import type { SupplierState } from "../database/supplier-state.js";
import { durationText } from "../runtime/duration-text.js";
import { entriesText } from "../runtime/entries-text.js";
import { becomeOwner, checkOwner } from "./archive-owner.js";
import type { ActiveRule, OrderContext } from "./deletion-order.js";
import type { JobMemory } from "./job-memory.js";
import type { JobRecord, RuleRecord } from "./job-record.js";
import { isClockDoubtful } from "./job-time.js";
import { pacing } from "./pacing.js";
import type { ParsedRule } from "./parsed-rule.js";
import type { RetentionContext } from "./retention-context.js";
import type { RetentionDuties } from "./retention-duties.js";
import { RetentionPass } from "./retention-pass.js";
import { checkRule, expectKnownReferences, expectNoForeignArchive } from "./rule-schema.js";
import { ageLimitsAt, hasUnsynced, needsConfirmation, syncedTime } from "./rule-survey.js";

export interface RuleOutcome extends Pick<RetentionStatus, "state" | "message"> {
  /** The nodes that may have renewed entries which an active rule would otherwise delete. */
  readonly awaited?: readonly SupplierState[];
}

export interface RuleContext extends RetentionContext {
  readonly published: RetentionDuties;
  readonly memory: JobMemory;
  readonly rules: readonly ParsedRule[];
  /** Aborts when the rules are replaced or the replica closes. */
  readonly signal: AbortSignal;
}

export const ACTIVE: RuleOutcome = { state: "active" };

/** Accepts the wall clock and all rules. Throws before accepting anything if a rule cannot run. */
export const confirmRules = async (context: RuleContext, options: RunRetentionOptions): Promise<void> => {
  const { clock, memory, published, remedies, rules } = context;
  await published.update(options.takeOver);
  for (const rule of rules) expectRunnable(context, rule);
  const job = await memory.load(rules);
  for (const marker of rules.flatMap(({ archive }) => archive?.marker ?? [])) {
    if (options.takeOver) await becomeOwner(marker, job);
    else await checkOwner(marker, job, remedies.takeOver);
  }
  job.timeMs = clock.wallMicros() / 1_000;
  for (const record of job.rules) {
    record.unconfirmedMicros = undefined;
    if (options.includeRecent) record.releasedMicros = memory.latestMicros();
  }
  await memory.save(job);
};

/**
 * Checks whether a rule may delete entries now. If it may, and `startsPass` returns true, it runs a pass. Throws if the
 * rule, the database or the archive is unusable.
 *
 * @param deleted the number of entries of each kind that the passes of this round have deleted.
 */
export const applyRule = async (
  context: RuleContext,
  rule: ParsedRule,
  startsPass: () => boolean,
  deleted: Map<string, number>,
): Promise<RuleOutcome> => {
  const { clock, memory, queries, rules, signal, suppliers } = context;
  expectRunnable(context, rule);
  const job = await memory.load(rules);
  const waiting = await whyWaiting(context, job, rule);
  if (waiting) return waiting;
  const awaited = suppliers.states().filter(({ isAwaited }) => isAwaited);
  if (startsPass() && (await runPass(context, job, rule, deleted)) !== "complete") return HISTORY_FULL;
  const { limits } = ruleAt(syncedTime(job.timeMs, awaited), job, rule);
  const pause = pacing(clock, signal);
  return (await hasUnsynced({ queries, pause }, ruleAt(job.timeMs, job, rule), limits))
    ? { ...ACTIVE, awaited }
    : ACTIVE;
};

/**
 * Returns a function that looks up the rule of a kind, and checks each rule only once. A rule is left out if it cannot
 * run, or if `activate` throws or returns `undefined`.
 */
export const activeRules = (
  context: RuleContext,
  activate: (rule: ParsedRule) => Promise<ActiveRule | undefined>,
): OrderContext["activeRule"] => {
  const known = new Map<string, ActiveRule | undefined>();
  const check = async (rule: ParsedRule): Promise<ActiveRule | undefined> => {
    expectRunnable(context, rule);
    return activate(rule);
  };
  return async (kind) => {
    const rule = context.rules.find((one) => one.kind === kind);
    if (rule && !known.has(kind)) known.set(kind, await check(rule).catch(() => undefined));
    return known.get(kind);
  };
};

/** Returns the outcome of a rule that needs a confirmation. Otherwise, it claims the rule's archive if that is new. */
const whyWaiting = async (context: RuleContext, job: JobRecord, rule: ParsedRule): Promise<RuleOutcome | undefined> => {
  const { clock, memory, queries, remedies, signal } = context;
  const marker = rule.archive?.marker;
  const isNewArchive = marker && !(await checkOwner(marker, job, remedies.takeOver));
  await memory.save(job);
  const wallMs = clock.wallMicros() / 1_000;
  if (isClockDoubtful(job.timeMs, wallMs)) return doubtfulClock(wallMs - job.timeMs);
  // Unconfirmed rules count as active here, because two of them can share a cycle.
  const activeRule = activeRules(context, async (other) => ruleAt(job.timeMs, job, other));
  const survey = { queries, activeRule, pause: pacing(clock, signal) };
  if (await needsConfirmation(survey, ruleAt(job.timeMs, job, rule), recordOf(job, rule.kind)))
    return unconfirmed(isNewArchive ? marker.location : undefined);
  if (isNewArchive) await becomeOwner(marker, job);
  await memory.save(job);
  return undefined;
};

const runPass = async (
  context: RuleContext,
  job: JobRecord,
  rule: ParsedRule,
  totals: Map<string, number>,
): ReturnType<RetentionPass["run"]> => {
  const { clock, database, log, memory, remedies, signal, suppliers } = context;
  const timeMs = syncedTime(job.timeMs, suppliers.states());
  const isCurrent = (): boolean => syncedTime(timeMs, suppliers.states()) === timeMs;
  const activeRule = activeRules(context, async (other) =>
    other !== rule && (await whyWaiting(context, job, other)) ? undefined : ruleAt(timeMs, job, other),
  );
  const checkpoint = async (checked: ParsedRule): Promise<void> => {
    expectRunnable(context, checked);
    if (database().domainUuid !== job.domainUuid) throw new Error("The node joined another cluster during the pass.");
    if (checked.archive?.marker) await checkOwner(checked.archive.marker, job, remedies.takeOver);
    await memory.save(job);
  };
  const pause = pacing(clock, signal);
  const pass = new RetentionPass(
    { ...context, job, pause, activeRule, checkpoint, isCurrent },
    ruleAt(timeMs, job, rule),
  );
  const end = await pass.run();
  for (const [kind, deleted] of new Map([[rule.kind, 0], ...pass.deleted])) {
    const record = recordOf(job, kind);
    const held = kind === rule.kind ? pass.held : (record.lastPass?.held ?? 0);
    record.lastPass = {
      atMs: Math.floor(clock.wallMicros() / 1_000),
      deleted: (totals.get(kind) ?? 0) + deleted,
      held,
    };
    totals.set(kind, record.lastPass.deleted);
    if (deleted > 0)
      log.info("retention_pass", `Deleted ${entriesText(deleted)} of the kind "${kind}".`, { kind, deleted, held });
  }
  await memory.save(job);
  return end;
};

const recordOf = (job: JobRecord, kind: string): RuleRecord =>
  job.rules.find((record) => record.kind === kind) as RuleRecord;

const ruleAt = (timeMs: number, job: JobRecord, rule: ParsedRule): ActiveRule => ({
  rule,
  limits: ageLimitsAt(timeMs, rule, recordOf(job, rule.kind).releasedMicros),
});

const expectRunnable = (
  { database, published, queries, remedies, rules, signal, writable }: RuleContext,
  rule: ParsedRule,
): void => {
  signal.throwIfAborted();
  if (database().site) throw new Error("A site cannot apply retention rules. Move the rule to a full node.");
  writable();
  checkRule(queries, rule, rules);
  expectKnownReferences(database(), rule);
  expectNoForeignArchive(database(), rule, published, remedies.takeOver);
};

/** A node that has lost its database cannot tell a new archive from a missing mount, so the operator must. */
const unconfirmed = (newArchive: string | undefined): RuleOutcome => {
  const message = "The rule is new or stricter, and would delete existing entries.";
  const warning = ` It would start a new archive in ${newArchive}. Check that the directory is mounted.`;
  return { state: "waiting", message: newArchive === undefined ? message : message + warning };
};

const HISTORY_FULL: RuleOutcome = {
  state: "behind",
  message: "More deletions would use too much of the history's size limit.",
};

const doubtfulClock = (aheadMs: number): RuleOutcome => ({
  state: "waiting",
  message: `The clock is ${durationText(aheadMs * 1_000)} ${aheadMs > 0 ? "later" : "earlier"} than expected. Either the clock has changed, or the node was stopped.`,
});
