import type { ClientPorts } from "../api/client.js";
import type { Cache } from "../cache/cache.js";
import type { LocalState } from "./local-state.js";
import { CACHE, GARBAGE, type Garbage } from "./stored-rows.js";

/* Removes the pages that the visible cache no longer uses. They may contain entries that the user must not keep. */

/** A replaced page stays for this long, because a transaction in any tab may still read it. */
const GARBAGE_MS = 45_000;

/** The least time between two removals. */
const STEP_MS = 5_000;

/** Adds the row updates that make a cache visible, and that list the pages which only its predecessor uses. */
export const addVisibleCache = (
  rows: Map<string, unknown>,
  cache: Cache,
  replaced: readonly string[],
  micros: number,
): void => {
  rows.set(CACHE, cache);
  if (replaced.length > 0) rows.set(GARBAGE + cache.id, { micros, keys: replaced } satisfies Garbage);
};

/** Removes garbage whenever it is due, until the client closes. This needs neither a network nor free space. */
export const collectGarbage = (state: LocalState, clock: ClientPorts["clock"], closing: AbortSignal): void => {
  const removeOldest = async (): Promise<void> => {
    const waitsMs = state
      .keys(GARBAGE)
      .map((key) => [key, waitMsOf(state.garbage(key), GARBAGE_MS, clock.wallMicros())] as const);
    const waitMs = Math.min(...waitsMs.map(([, ms]) => ms));
    if (waitMs > 0) await clock.sleep(waitMs, closing, true);
    // A busy device removes the garbage of several responses at once.
    const due = waitsMs.flatMap(([key, ms]) => (ms <= waitMs + STEP_MS ? key : []));
    if (!closing.aborted) await state.removeGarbage(due);
  };
  let isRunning = false;
  const start = async (): Promise<void> => {
    if (isRunning) return;
    isRunning = true;
    while (!closing.aborted && state.keys(GARBAGE).length > 0)
      await removeOldest().catch(() => clock.sleep(STEP_MS, closing, true));
    isRunning = false;
  };
  state.listen((former) => [...former.keys()].some((key) => key.startsWith(GARBAGE)) && void start());
  void start();
};

/** Returns the rows of garbage that are due. A timer does not count the time for which the device has slept. */
export const findDueGarbage = (state: LocalState): string[] =>
  state.keys(GARBAGE).filter((key) => waitMsOf(state.garbage(key), GARBAGE_MS, state.wallMicros()) === 0);

/** Returns the rest of a delay that began at `micros`. It never exceeds the delay, even if the date was set back. */
export const waitMsOf = ({ micros }: Pick<Garbage, "micros">, delayMs: number, nowMicros: number): number =>
  Math.min(Math.max(delayMs - (nowMicros - micros) / 1_000, 0), delayMs);
