import { useCallback, useRef, useState } from "preact/hooks";
import { type RefreshDecision, refreshRequest } from "../model/refresh-decision.js";
import { cancelledRun, type RefreshRun, runAfter } from "../model/refresh-run.js";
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
  const start = useCallback(
    async (origin: string, decision?: RefreshDecision): Promise<void> => {
      const cancelled = new AbortController();
      running.current = cancelled;
      setRun({ kind: "running", origin, progress: undefined });
      const request = refreshRequest(origin, decision);
      try {
        await daemon.refresh(request, (line) => setRun(runAfter(origin, line)), cancelled.signal);
      } catch (error) {
        const message = error instanceof Error ? error.message : String(error);
        const failed = { kind: "failed", code: "no_answer", message } as const;
        setRun(cancelled.signal.aborted ? cancelledRun(origin) : runAfter(origin, failed));
      }
      onEnd();
    },
    [daemon, onEnd],
  );
  return {
    run,
    ask: (origin) => setRun({ kind: "asked", origin }),
    start: (origin, decision) => void start(origin, decision),
    cancel: () => running.current?.abort(),
    dismiss: () => setRun(undefined),
  };
};
