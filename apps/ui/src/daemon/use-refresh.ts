import type { RefreshLine } from "@concordat/daemon";
import { useRef, useState } from "preact/hooks";
import { type RefreshDecision, refreshRequest } from "../model/refresh-decision.js";
import { cancelledRun, isSameQuestion, type RefreshRun, runAfter } from "../model/refresh-run.js";
import type { Daemon } from "./daemon.js";

/** Controls the refresh that this page started. Only one refresh can run at a time. */
export interface RefreshControl {
  readonly run: RefreshRun | undefined;
  ask(origin: string): void;
  start(origin: string, decision?: RefreshDecision): void;
  cancel(): void;
  dismiss(): void;
}

export const useRefresh = (daemon: Daemon, onEnd: () => void): RefreshControl => {
  const [run, setRun] = useState<RefreshRun | undefined>();
  const running = useRef<AbortController | undefined>(undefined);
  /**
   * The keep-or-discard option that was sent with the refresh request that triggered the current confirmation prompt.
   */
  const raisedBy = useRef<RefreshDecision | undefined>(undefined);
  const send = async (origin: string, decision: RefreshDecision | undefined, signal: AbortSignal) => {
    let last: RefreshRun | undefined;
    const onLine = (line: RefreshLine): void => {
      last = runAfter(origin, line);
      if (last.kind === "running") setRun(last);
    };
    raisedBy.current = decision;
    await daemon.refresh(refreshRequest(origin, decision), onLine, signal);
    return last;
  };
  const decide = async (origin: string, decision: RefreshDecision | undefined, signal: AbortSignal) => {
    if (run?.kind !== "would-discard") return send(origin, decision, signal);
    // The user's choice applies to all of the node's local changes, so first check that the set of local changes is
    // still the same as when the user saw it.
    const now = await send(origin, raisedBy.current, signal);
    if (now?.kind !== "would-discard") return now;
    return isSameQuestion(run, now) ? send(origin, decision, signal) : { ...now, hasChanged: true };
  };
  const start = async (origin: string, decision?: RefreshDecision): Promise<void> => {
    const cancelled = new AbortController();
    running.current = cancelled;
    setRun({ kind: "running", origin, progress: undefined });
    try {
      setRun(await decide(origin, decision, cancelled.signal));
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      const failed = { kind: "failed", code: "no_answer", message } as const;
      setRun(cancelled.signal.aborted ? cancelledRun(origin) : runAfter(origin, failed));
    }
    onEnd();
  };
  return {
    run,
    ask: (origin) => setRun({ kind: "asked", origin }),
    start: (origin, decision) => void start(origin, decision),
    cancel: () => running.current?.abort(),
    dismiss: () => setRun(undefined),
  };
};
