import type { RetentionStatus, RunRetentionOptions } from "../api/retention.js";
import { durationText } from "../runtime/duration-text.js";
import { entriesText } from "../runtime/entries-text.js";
import { becomeOwner, checkOwner } from "./archive-owner.js";
import type { JobMemory } from "./job-memory.js";
import type { RuleRecord } from "./job-record.js";
import { isClockDoubtful } from "./job-time.js";
import { pacing } from "./pacing.js";
import type { ParsedRule } from "./parsed-rule.js";
import type { RetentionContext } from "./retention-context.js";
import { RetentionPass } from "./retention-pass.js";
import { checkRule, expectKnownReferences } from "./rule-schema.js";
import { ageLimitsAt, needsConfirmation } from "./rule-survey.js";

export type RuleOutcome = Pick<RetentionStatus, "state" | "message">;

export interface RuleContext extends RetentionContext {
  readonly memory: JobMemory;
  readonly rules: readonly ParsedRule[];
  /** Aborts when the rules are replaced or the replica closes. */
  readonly signal: AbortSignal;
}

export const ACTIVE: RuleOutcome = { state: "active" };

/** Accepts the wall clock and all rules. Throws before accepting anything if a rule cannot run. */
export const confirmRules = async (context: RuleContext, options: RunRetentionOptions): Promise<void> => {
  const { clock, memory, rules, takeOverRemedy } = context;
  for (const rule of rules) expectRunnable(context, rule);
  const job = await memory.load(rules);
  for (const marker of rules.flatMap(({ archive }) => archive?.marker ?? [])) {
    if (options.takeOver) await becomeOwner(marker, job);
    else await checkOwner(marker, job, takeOverRemedy);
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
 */
export const applyRule = async (
  context: RuleContext,
  rule: ParsedRule,
  startsPass: () => boolean,
): Promise<RuleOutcome> => {
  const { clock, database, log, memory, queries, rules, signal, takeOverRemedy } = context;
  const { kind } = rule;
  const marker = rule.archive?.marker;
  expectRunnable(context, rule);
  const job = await memory.load(rules);
  const record = job.rules[rules.indexOf(rule)] as RuleRecord;
  const isNewArchive = marker && !(await checkOwner(marker, job, takeOverRemedy));
  await memory.save(job);

  const wallMs = clock.wallMicros() / 1_000;
  if (isClockDoubtful(job.timeMs, wallMs)) return doubtfulClock(wallMs - job.timeMs);
  const limits = ageLimitsAt(job.timeMs, rule, record.releasedMicros);
  const pause = pacing(clock, signal);
  if (await needsConfirmation(queries, rule, record, limits, pause))
    return unconfirmed(isNewArchive ? marker.location : undefined);
  if (isNewArchive) await becomeOwner(marker, job);
  await memory.save(job);
  if (!startsPass()) return ACTIVE;

  const checkpoint = async (): Promise<void> => {
    expectRunnable(context, rule);
    if (database().domainUuid !== job.domainUuid) throw new Error("The node joined another cluster during the pass.");
    if (marker) await checkOwner(marker, job, takeOverRemedy);
    await memory.save(job);
  };
  const pass = new RetentionPass({ ...context, job, pause, checkpoint }, rule);
  const end = await pass.run(limits);
  const { deleted, held } = pass;
  record.lastPass = { atMs: Math.floor(clock.wallMicros() / 1_000), deleted, held };
  await memory.save(job);
  if (deleted > 0)
    log.info("retention_pass", `Deleted ${entriesText(deleted)} of the kind "${kind}".`, { kind, deleted, held });
  return end === "complete" ? ACTIVE : HISTORY_FULL;
};

const expectRunnable = ({ database, queries, rules, signal, writable }: RuleContext, rule: ParsedRule): void => {
  signal.throwIfAborted();
  if (database().site) throw new Error("A site cannot apply retention rules. Move the rule to a full node.");
  writable();
  checkRule(queries, rule, rules);
  expectKnownReferences(database(), rule);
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
