import type { RetentionStatus } from "../api/retention.js";
import type { ParsedRule } from "./parsed-rule.js";

/** The durable state of the job. It is stored as JSON in a local note, which outlives a refresh or a restore. */
export interface JobRecord {
  /** Identifies this node in archive markers. The server UUID is unsuitable, because it can change. */
  readonly nodeId: string;
  readonly domainUuid: string;
  /** The job's own time. See `advancedTime`. */
  timeMs: number;
  rules: readonly RuleRecord[];
  /** The locations where this node has seen its marker. If a marker is missing there, a mount is probably missing. */
  readonly archives: string[];
  /** How much the job has added to the history on one day, which is counted from the Unix epoch. */
  history: { readonly day: number; readonly bytes: number };
}

export interface RuleRecord {
  readonly kind: string;
  /** The rule's attribute and filter. */
  readonly selection: string;
  readonly keepMs: number;
  /** The location of the archive, or an empty string for an application's function. */
  readonly archive: string | undefined;
  /** The time when the rule was added or made stricter. A confirmation removes it. */
  unconfirmedMicros: number | undefined;
  /** Entries that were created up to this time are judged by their date alone. */
  releasedMicros: number;
  lastPass: RetentionStatus["lastPass"];
}

/** Returns the record for a rule. The rule keeps its confirmation only if it is no stricter than before. */
export const ruleRecordOf = (rule: ParsedRule, records: readonly RuleRecord[], nowMicros: number): RuleRecord => {
  const { by, condition, keepMs, kind, where } = rule;
  const before = records.find((record) => record.kind === kind);
  const selection = JSON.stringify([by, where, condition], withBigIntegers);
  const archive = rule.archive && (rule.archive.marker?.location ?? "");
  if (before?.selection === selection && before.keepMs <= keepMs && (before.archive ?? archive) === archive)
    return { ...before, keepMs, archive };
  const lastPass = before?.lastPass;
  return { kind, selection, keepMs, archive, unconfirmedMicros: nowMicros, releasedMicros: 0, lastPass };
};

export const withBigIntegers = (_: string, value: unknown): unknown =>
  typeof value === "bigint" ? `${value}n` : value;
