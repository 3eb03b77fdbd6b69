import type { Replica } from "@concordat/replica";

const COUNTED_MAX = 1_000;
/** How long after the start of a count a scrape still waits for its result. */
const WAIT_MS_MAX = 1_000;
const INTERVAL_MS_MIN = 30_000;
/** The pause after a count, as a multiple of its duration. A count can read every reference in the database. */
const REST_FACTOR = 10;
const REST_MS_MAX = 300_000;
/** An older count is withheld, because it says little about the present. */
const AGE_MS_MAX = 900_000;

export interface ConflictCount {
  readonly conflicts: number;
  /** The time since the count began. Later changes are not included. */
  readonly ageSeconds: number;
}

/**
 * Returns a function that reports the number of conflicts, up to 1,000. It starts a count if one is due, and waits at
 * most a second for it. A slower count continues in the background, and the previous count is reported meanwhile.
 *
 * The function never rejects. It returns `undefined` if there is no recent count, or if the latest count has failed.
 */
export const conflictCount = (
  replica: Pick<Replica, "conflicts">,
  monotonicMs: () => number,
): (() => Promise<ConflictCount | undefined>) => {
  let latest: { readonly conflicts: number; readonly startedAtMs: number } | undefined;
  let dueAtMs = Number.NEGATIVE_INFINITY;
  let waiting: Promise<void> | undefined;

  const count = async (): Promise<void> => {
    const startedAtMs = monotonicMs();
    dueAtMs = Number.POSITIVE_INFINITY;
    try {
      latest = { conflicts: (await replica.conflicts({ limit: COUNTED_MAX })).conflicts.length, startedAtMs };
    } catch {
      // A damaged node must still report its other metrics, which show the damage.
      latest = undefined;
    }
    const endedAtMs = monotonicMs();
    const restedAtMs = endedAtMs + Math.min(REST_MS_MAX, REST_FACTOR * (endedAtMs - startedAtMs));
    dueAtMs = latest ? Math.max(restedAtMs, startedAtMs + INTERVAL_MS_MIN) : restedAtMs;
  };

  return async () => {
    if (monotonicMs() >= dueAtMs) waiting = waitAtMost(WAIT_MS_MAX, count());
    await waiting;
    if (latest === undefined) return undefined;
    const ageMs = monotonicMs() - latest.startedAtMs;
    return ageMs > AGE_MS_MAX ? undefined : { conflicts: latest.conflicts, ageSeconds: ageMs / 1_000 };
  };
};

const waitAtMost = (timeoutMs: number, work: Promise<void>): Promise<void> =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, timeoutMs);
    void work.then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
