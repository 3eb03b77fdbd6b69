import { findServedNode } from "@concordat/cluster/internal";
import type { Replica } from "@concordat/replica";

const SIGNALS = ["SIGTERM", "SIGINT"] as const;

/** How long a process that is stopping waits for a partner to receive its last writes. */
const SEND_TIMEOUT_MS = 2_000;

/**
 * Calls `onStop` when the host handles a signal to stop. If the host has no listener, the signal ends the process as usual.
 *
 * @returns a function that stops watching
 */
export const watchStopSignals = (onStop: () => void): (() => void) => {
  const stopWatching = (): void => {
    for (const signal of SIGNALS) process.off(signal, listener);
  };
  const listener = (signal: NodeJS.Signals): void => {
    stopWatching();
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
    else onStop();
  };
  // This listener must run first, because a listener from `process.once` is no longer counted after it has run.
  for (const signal of SIGNALS) process.prependListener(signal, listener);
  return stopWatching;
};

/** Ends replication, which would keep the process alive. The replica stays open for the requests in progress. */
export const leaveNetwork = async (replica: Replica): Promise<void> => {
  // Unsent writes stay on the disk, and the next process sends them.
  if (replica.status().partners.length > 0)
    await replica.waitUntilSent({ timeoutMs: SEND_TIMEOUT_MS }).catch(() => undefined);
  replica.setPartners([]);
  await findServedNode(replica)?.network.close();
};
