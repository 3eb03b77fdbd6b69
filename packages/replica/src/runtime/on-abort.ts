/**
 * All callbacks for a signal share one listener, because Node.js warns of a leak when a signal has more than ten
 * listeners.
 */
const followers = new WeakMap<AbortSignal, { readonly callbacks: Set<() => void>; readonly listener: () => void }>();

/**
 * Calls `callback` when `signal` aborts, or immediately if it already has.
 *
 * @returns a function that removes the callback. Callers must call this function to avoid a leak, because a signal may
 * live as long as the replica.
 */
export const onAbort = (signal: AbortSignal, callback: () => void): (() => void) => {
  if (signal.aborted) {
    callback();
    return () => undefined;
  }
  // Wrap the callback, because the same function may be registered twice.
  const mine = (): void => callback();
  const { callbacks, listener } = followers.get(signal) ?? follow(signal);
  callbacks.add(mine);
  return () => {
    callbacks.delete(mine);
    if (callbacks.size > 0) return;
    signal.removeEventListener("abort", listener);
    followers.delete(signal);
  };
};

const follow = (signal: AbortSignal) => {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    for (const callback of [...callbacks]) callback();
  };
  const all = { callbacks, listener };
  signal.addEventListener("abort", listener, { once: true });
  followers.set(signal, all);
  return all;
};
