/**
 * A site's report on its own state, which lets an operator diagnose the site remotely. A site can be tampered
 * with, so every string is untrusted text.
 */
export interface SiteHealth {
  /** The site's conditions, most severe first. */
  readonly conditions: readonly ReportedCondition[];
  /** The number of conditions that did not fit in the report. */
  readonly omittedConditions: number;
  /** The latest warnings and errors in the site's log, newest first. */
  readonly warnings: readonly ReportedWarning[];
  /** The free space on the disk of the site's data directory, if the file system reports it. */
  readonly diskFreeBytes?: number | undefined;
  /** The number of entries with writes that no full node has acknowledged, if the site could count them. */
  readonly unsentEntries?: number | undefined;
}

/** A site's condition, as shown by `concordat status` on that site. */
export interface ReportedCondition {
  readonly code: string;
  /** The severity, which is `note` if no operator action is needed. */
  readonly severity: "unready" | "degraded" | "note";
  readonly message: string;
  /** The ways to solve the problem. There are several alternatives if the operator has to choose between them. */
  readonly remedies: readonly ReportedRemedy[];
}

/** One way to solve a site's problem. */
export interface ReportedRemedy {
  readonly when?: string | undefined;
  readonly steps: readonly ReportedStep[];
}

/** One step of a remedy, which is either a command or an instruction. */
export interface ReportedStep {
  readonly act: string;
  /** The node on which to perform the step. If absent, the step is performed on the site itself. */
  readonly on?: string | undefined;
  /** The arguments of a `concordat` command. A site cannot name any other program. */
  readonly args?: readonly string[] | undefined;
  readonly words?: string | undefined;
}

/** A warning or an error in a site's log. Repeated occurrences of an event are combined, with a count. */
export interface ReportedWarning {
  readonly event: string;
  /**
   * The time since the event last occurred. A duration is used instead of a timestamp, because the site's clock may be
   * wrong.
   */
  readonly ageMs: number;
  readonly count: number;
  /**
   * The log message. If the message could contain entry data, it is replaced with the error code or an empty string.
   */
  readonly message: string;
}

/** The conditions that indicate that a site cannot connect to a full node. */
const OF_CONNECTIONS = [
  "unreachable",
  "name-not-resolved",
  "certificate-refused",
  "certificate-not-pinned",
  "certificate-expired",
  "certificate-missing",
];

/** The conditions that a healthy site reports briefly when it joins, reconnects or changes its hub. */
const TRANSIENT: ReadonlySet<string> = new Set([
  ...OF_CONNECTIONS,
  "domain-mismatch",
  "no-overlap",
  "refresh-required",
  "unwilling",
  "changes-missing",
  "partner-behind",
  "partner-does-not-pull",
]);

export const isOfConnection = (code: string): boolean => OF_CONNECTIONS.includes(code);

/** Returns whether a condition usually clears within seconds after the site connects to a full node. */
export const isTransient = (code: string): boolean => TRANSIENT.has(code);

const WORKING_LINKS = ["in-sync", "catching-up", "refreshing", "never-connected", "away"];

/** Returns whether a link in this state reaches its partner, but does not replicate. */
export const isStalledLink = (state: string): boolean =>
  !WORKING_LINKS.includes(state) && state !== "unreachable" && state !== "name-not-resolved";
