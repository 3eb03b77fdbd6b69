import { AbortScope, onAbort } from "@concordat/replica/portable";
import { browser } from "./browser.js";

/**
 * Implements `ClientStore.lock` with a Web Lock. A browser may freeze a background tab while it holds the lock, so a
 * visible tab steals the lock after waiting for `patienceMs`. Where Web Locks are not available, every tab proceeds
 * without a lock.
 *
 * @param suspension releases the lock, or ends the wait for it.
 */
export const webLock = (
  name: string,
  patienceMs: number,
  signal: AbortSignal,
  suspension: AbortSignal,
): Promise<() => void> => {
  const locks = browser.navigator?.locks;
  if (locks === undefined) return Promise.resolve(() => undefined);
  return new Promise((resolve) => {
    const waiting = new AbortScope([signal, suspension]);
    let isStealing = false;
    const grant = (release: () => void): void => {
      clearInterval(timer);
      waiting.release();
      const stopListening = onAbort(suspension, release);
      resolve(() => {
        stopListening();
        release();
      });
    };
    const hold = (): Promise<void> => new Promise((release) => grant(release));
    const goAhead = (): void => grant(() => undefined);
    const timer = setInterval(() => {
      if (isStealing || browser.document?.visibilityState === "hidden") return;
      isStealing = true;
      waiting.abort();
      locks.request(name, { steal: true }, hold).catch(goAhead);
    }, patienceMs);
    locks.request(name, { signal: waiting.signal }, hold).catch(() => isStealing || goAhead());
  });
};
