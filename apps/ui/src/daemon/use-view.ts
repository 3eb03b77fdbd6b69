import { useCallback, useEffect, useReducer, useRef } from "preact/hooks";
import { EMPTY_VIEW, nextView, pollIntervalMs, type View, type ViewEvent } from "../model/view.js";
import type { Daemon } from "./daemon.js";
import { DaemonProblem } from "./daemon-problem.js";
import { startPolling } from "./poll.js";

/** The request timeout. After this time, the web UI reports that the connection is lost. */
const ANSWER_TIMEOUT_MS = 10_000;

/** Polls the node's state. The returned function polls immediately, for use after an action. */
export const useView = (daemon: Daemon): readonly [View, () => void] => {
  const [view, tell] = useReducer<View, ViewEvent>(nextView, EMPTY_VIEW);
  const wake = useRef<() => void>(() => {});
  useEffect(() => {
    const stopped = new AbortController();
    const asking = (ask: (signal: AbortSignal) => Promise<ViewEvent>) => async (): Promise<void> => {
      const event = await ask(AbortSignal.timeout(ANSWER_TIMEOUT_MS)).catch(eventOfError);
      if (!stopped.signal.aborted) tell(event);
    };
    let latest: View["overview"];
    const overview = asking(async (signal) => {
      latest = await daemon.overview(signal);
      return { kind: "overview", overview: latest };
    });
    wake.current = startPolling(() => pollIntervalMs(latest), overview, stopped.signal).wake;
    return () => stopped.abort();
  }, [daemon]);
  return [view, useCallback(() => wake.current(), [])];
};

const eventOfError = (error: unknown): ViewEvent => {
  const nowMs = Date.now();
  if (!(error instanceof DaemonProblem) || error.status === undefined) return { kind: "no-answer", nowMs };
  return { kind: "problem", status: error.status, message: error.message, remedy: error.remedy, nowMs };
};
