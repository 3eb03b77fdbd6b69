import { codeOf } from "@concordat/system";

/** One line of a long-running job's response. Any number of `progress` lines are followed by exactly one outcome. */
export type JobLine<Progress, Outcome> =
  | ({ readonly kind: "progress" } & Progress)
  | Outcome
  /** The job stopped with an error. */
  | { readonly kind: "failed"; readonly code: string; readonly message: string };

export interface JobControl<Progress> {
  readonly onProgress: (progress: Progress) => void;
  /** Aborts when the client disconnects or the node shuts down. */
  readonly signal: AbortSignal;
}

const PROGRESS_INTERVAL_MS = 100;

/** Streams the progress and the outcome as NDJSON. Cancels the job when the client disconnects. */
export const jobResponse = <Progress extends object, Outcome extends object>(
  stopping: AbortSignal,
  run: (control: JobControl<Progress>) => Promise<Outcome>,
): Response => {
  const cancelled = new AbortController();
  const signal = AbortSignal.any([stopping, cancelled.signal]);
  const encoder = new TextEncoder();
  const body = new ReadableStream<Uint8Array>({
    start: async (controller) => {
      const send = (line: JobLine<Progress, Outcome>): void => {
        if (!cancelled.signal.aborted) controller.enqueue(encoder.encode(`${JSON.stringify(line)}\n`));
      };
      const progress = throttled((latest: Progress) => send({ kind: "progress", ...latest }));
      const outcome = await run({ onProgress: progress.report, signal }).catch(failureLine);
      progress.flush();
      send(outcome);
      if (!cancelled.signal.aborted) controller.close();
    },
    cancel: () => cancelled.abort(),
  });
  return new Response(body, { headers: { "content-type": "application/x-ndjson" } });
};

const failureLine = (error: unknown) => ({
  kind: "failed" as const,
  code: codeOf(error) ?? "unexpected",
  message: error instanceof Error ? error.message : String(error),
});

/** Limits how often a value is sent. `flush` sends the most recent unsent value. */
const throttled = <T>(
  send: (value: T) => void,
): { readonly report: (value: T) => void; readonly flush: () => void } => {
  let sentAtMs = Number.NEGATIVE_INFINITY;
  let unsent: T | undefined;
  const flush = (): void => {
    if (unsent !== undefined) send(unsent);
    unsent = undefined;
  };
  const report = (value: T): void => {
    unsent = value;
    const nowMs = performance.now();
    if (nowMs - sentAtMs < PROGRESS_INTERVAL_MS) return;
    sentAtMs = nowMs;
    flush();
  };
  return { report, flush };
};
