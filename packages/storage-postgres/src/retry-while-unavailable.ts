import { StorageError } from "@concordat/storage";
import { endsSession } from "./medium-error.js";
import { monotonicMs, pause } from "./system-time.js";

const RETRY_INTERVAL_MS = 250;

/** Returns whether an error would occur again on a new session. */
export const isPermanent = (error: unknown): boolean =>
  (error instanceof StorageError && error.isFinal) || !endsSession(error);

/**
 * Retries `attempt` for up to `reconnectMs` while the server is unavailable. The attempt must be idempotent, or must
 * detect whether it has already taken effect.
 */
export const retryWhileUnavailable = async <T>(
  reconnectMs: number,
  attempt: () => Promise<T>,
  isFinal: (error: unknown) => boolean = isPermanent,
): Promise<T> => {
  const untilMs = monotonicMs() + reconnectMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (isFinal(error) || monotonicMs() > untilMs) throw error;
      await pause(RETRY_INTERVAL_MS);
    }
  }
};
