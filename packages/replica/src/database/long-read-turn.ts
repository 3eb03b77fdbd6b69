import type { SnapshotOptions } from "@concordat/storage";
import { AbortScope } from "../runtime/abort-scope.js";
import type { Mutex } from "../runtime/mutex.js";
import type { Database } from "./database.js";

/**
 * Runs `begin` under the write lock, where it must take the snapshot of a long read with the given options. If the
 * store makes long readers queue, this function waits for the turn before it takes the lock, so that writes continue.
 */
export const beginLongRead = async <T>(
  { store }: Database,
  writeLock: Pick<Mutex, "deadlock" | "run">,
  signals: readonly (AbortSignal | undefined)[],
  begin: (options: SnapshotOptions) => Promise<T>,
): Promise<T> => {
  // Inside a transaction, the lock rejects the call, so a wait for a turn would only hold up all writes.
  if (!store.waitForTurn || writeLock.deadlock()) return writeLock.run(() => begin({}));
  const waiting = new AbortScope(signals);
  const turn = await store
    .waitForTurn(waiting.signal)
    .catch((error: unknown) => {
      // Report the reason of the caller's signal, which the scope does not pass on.
      throw signals.find((signal) => signal?.aborted)?.reason ?? error;
    })
    .finally(() => waiting.release());
  return writeLock.run(() => begin({ turn })).finally(() => turn.release());
};
