import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { DaemonProblem } from "./daemon-problem.js";
import { startPolling } from "./poll.js";

export interface Polled<Answer> {
  /** The latest response. It is kept if a later request fails. */
  readonly answer?: Answer | undefined;
  /** Why the latest request failed. */
  readonly failure?: string | undefined;
}

const INTERVAL_MS = 10_000;

/** Calls `ask` now and every ten seconds. The returned function triggers an immediate call, for use after an action. */
export const usePolled = <Answer>(
  ask: (signal: AbortSignal) => Promise<Answer>,
): readonly [Polled<Answer>, () => void] => {
  const [polled, setPolled] = useState<Polled<Answer>>({});
  const wake = useRef<() => void>(() => {});
  useEffect(() => {
    const stopped = new AbortController();
    const read = async (): Promise<void> => {
      try {
        setPolled({ answer: await ask(stopped.signal) });
      } catch (error) {
        if (!(error instanceof DaemonProblem)) return;
        setPolled(({ answer }) => ({ answer, failure: error.message }));
        if (error.status === 404) stopped.abort();
      }
    };
    wake.current = startPolling(() => INTERVAL_MS, read, stopped.signal).wake;
    return () => stopped.abort();
  }, [ask]);
  return [polled, useCallback(() => wake.current(), [])];
};
