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

/** What jobs report. Some only estimate how many entries there are. */
interface JobProgress extends Progress {
  readonly kind: "progress";
  readonly entriesEstimate?: number;
  /** Of a join. */
  readonly step?: string;
}

/** Has the daemon do a long job, which answers with its progress, and then with an outcome. */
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
  throw new CommandError("the daemon ended the job without an outcome", { remedy: "its log says what happened" });
};

export interface JobControl {
  readonly onProgress: (latest: Progress) => void;
  readonly signal: AbortSignal;
}

interface Job extends Omit<JobRequest, "signal"> {
  /** Shown beside the progress. */
  readonly label: string;
  /** Said after Ctrl-C, which ends the job. */
  readonly cancelled: string;
}

/** Shows the progress of a job. @param whenStopped does it if the daemon is not running */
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

/** The outcome, unless the job was refused or failed. @throws CommandError @param remedy of a failure */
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
