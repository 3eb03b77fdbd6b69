import { CommandError, EXIT_CODE, type ExitCode } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { interruptible } from "../terminal/interruptible.js";
import { type Progress, reportProgress } from "../terminal/progress.js";
import { type CommandContext, withDaemonOr } from "./command-context.js";

interface JobRequest {
  readonly path: string;
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

/** A progress report from a job. Some jobs can only estimate the total number of entries. */
interface JobProgress extends Progress {
  readonly kind: "progress";
  readonly entriesEstimate?: number;
  /** The current step. Only a join reports it. */
  readonly step?: string;
}

/** Starts a long-running job in the daemon, forwards its progress reports, and returns its outcome. */
export const outcomeOf = async <Outcome>(
  daemon: DaemonClient,
  request: JobRequest,
  onProgress: (latest: JobProgress) => void,
): Promise<Outcome> => {
  const headers = { accept: "application/x-ndjson" };
  for await (const line of daemon.lines<JobProgress | { readonly kind: string }>({
    method: "POST",
    headers,
    ...request,
  })) {
    if (line.kind !== "progress") return line as Outcome;
    onProgress({ entriesTotal: (line as JobProgress).entriesEstimate, ...(line as JobProgress) });
  }
  throw new CommandError("The node ended the job without reporting an outcome.", {
    remedy: "Check the node's log for the cause.",
  });
};

export interface JobControl {
  readonly onProgress: (latest: Progress) => void;
  readonly signal: AbortSignal;
}

interface Job extends Omit<JobRequest, "signal"> {
  /** The label that is shown next to the progress bar. */
  readonly label: string;
  /** The message to print when Ctrl-C cancels the job. */
  readonly cancelled: string;
}

/**
 * Runs a job in the daemon and shows its progress.
 *
 * @param whenStopped runs the job in this process if the daemon is not running
 */
export const runJob = <Outcome>(
  context: CommandContext,
  { label, cancelled, ...request }: Job,
  whenStopped?: (control: JobControl) => Promise<Outcome>,
): Promise<Outcome> =>
  interruptible(async (signal) => {
    const progress = reportProgress(context.terminal, label);
    const ask = (daemon: DaemonClient): Promise<Outcome> => outcomeOf(daemon, { ...request, signal }, progress.update);
    try {
      if (whenStopped === undefined) return await context.withDaemon(ask);
      return await withDaemonOr(context, ask, () => whenStopped({ onProgress: progress.update, signal }));
    } catch (error) {
      throw signal.aborted ? new CommandError(cancelled, { code: "cancelled" }) : error;
    } finally {
      progress.finish();
    }
  });

interface Refused {
  readonly kind: "refused";
  readonly reason: string;
  readonly remedy: string;
}

interface Failed {
  readonly kind: "failed";
  readonly code: string;
  readonly message: string;
}

/**
 * Returns the outcome of a successful job.
 *
 * @param remedy the advice to print if the job failed
 * @throws CommandError if the job was rejected or failed
 */
export const done = <Outcome extends { readonly kind: string }>(
  outcome: Outcome | Refused | Failed,
  remedy?: string,
): Exclude<Outcome, Refused | Failed> => {
  if (isKind<Refused>(outcome, "refused"))
    throw new CommandError(outcome.reason, { code: "refused", remedy: outcome.remedy });
  if (isKind<Failed>(outcome, "failed"))
    throw new CommandError(outcome.message, {
      exitCode: exitCodeOf(outcome.code),
      relayedCode: outcome.code,
      remedy,
    });
  return outcome as Exclude<Outcome, Refused | Failed>;
};

const isKind = <Kind extends { readonly kind: string }>(
  outcome: { readonly kind: string },
  kind: Kind["kind"],
): outcome is Kind => outcome.kind === kind;

const exitCodeOf = (code: string): ExitCode => {
  if (code === "unknown_partner") return EXIT_CODE.usage;
  return UNREACHABLE.has(code) ? EXIT_CODE.partnerUnreachable : EXIT_CODE.failed;
};

const UNREACHABLE: ReadonlySet<string> = new Set([
  "name_not_resolved",
  "connection_refused",
  "connection_lost",
  "timeout",
  "version",
  "certificate_not_pinned",
  "certificate_expired",
  "certificate_missing",
  "certificate_refused",
  "too_many_connections",
]);
