import type { Lag } from "../../api/replica-status.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { secondsSince } from "./backlog.js";

/**
 * The inputs for computing how far this node lags behind a supplier. Times are in microseconds since the Unix epoch.
 */
export interface PullKnowledge {
  /** The time of the oldest change that the partner has and this node lacks. */
  readonly missingSinceMicros: number | undefined;
  readonly wholeAtMicros: number | undefined;
  readonly entriesLeft: number | undefined;
  /** Whether this node is subscribed, so that the partner would announce changes immediately. */
  readonly isListening: boolean;
  readonly nowMicros: number;
}

/** Computes how far this node is behind its supplier. Returns `undefined` if nothing is known. */
export const pullLag = (known: PullKnowledge): Lag | undefined => {
  const { missingSinceMicros, wholeAtMicros = Number.POSITIVE_INFINITY, entriesLeft, isListening, nowMicros } = known;
  // Ignore a time in the future, which was recorded while the clock was ahead.
  const isWholeKnown = wholeAtMicros <= nowMicros + REPLICA_LIMITS.clockErrorMicrosMax;
  if (!isWholeKnown && missingSinceMicros === undefined) return undefined;
  const seconds = missingSinceMicros === undefined ? 0 : secondsSince(missingSinceMicros, nowMicros);
  // While this node is subscribed, the absence of messages means that there are no changes, unless a heartbeat is
  // overdue.
  const wholeUntilMicros = wholeAtMicros + (isListening ? REPLICA_LIMITS.subscribeHeartbeatMs * 1_000 : 0);
  const secondsMax = isWholeKnown ? Math.max(seconds, secondsSince(wholeUntilMicros, nowMicros)) : undefined;
  const changes = entriesLeft ?? (missingSinceMicros === undefined && isListening ? 0 : undefined);
  return { seconds, secondsMax, changes };
};
