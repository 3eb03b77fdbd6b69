import { later } from "./system-time.js";

/** A session whose server may stop responding while the connection stays open, for example if a firewall drops it. */
export interface WatchedSession {
  /** Asks the server, over another connection, whether it is still working on this session's query. Never rejects. */
  isBusy(): Promise<boolean>;
  /** Closes the connection locally, so that pending queries reject. */
  cut(): void;
}

/** A final grace period, in case the server sent its response just before it reported being idle. */
const FINAL_WAIT_MS = 1_000;

/**
 * Awaits `answer`. Every `waitMs`, it checks whether the server is still working on the query, and closes the session
 * if the server is idle.
 */
export const watched = async <T>(session: WatchedSession, waitMs: number, answer: Promise<T>): Promise<T> => {
  let isAnswered = false;
  let cancel = later(waitMs, () => void check(false));
  const check = async (isLast: boolean): Promise<void> => {
    const isBusy = await session.isBusy();
    if (isAnswered) return;
    if (isBusy) cancel = later(waitMs, () => void check(false));
    else if (isLast) session.cut();
    else cancel = later(FINAL_WAIT_MS, () => void check(true));
  };
  try {
    return await answer;
  } finally {
    isAnswered = true;
    cancel();
  }
};
