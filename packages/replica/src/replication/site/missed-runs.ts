/** The number of runs that a hub may miss. A site leaves the hub in the next run that the hub misses. */
const MISSED_RUNS_MAX = 2;

/** A run counts as missed after this much silence, or as soon as a connection has failed. */
const MISSED_AFTER_MS = 1_000;

/** A shorter run has no time to wait until an unanswered connection counts as a fault, and to switch afterwards. */
const BRIEF_RUN_MS = 20_000;

interface Series {
  readonly count: number;
  /** When the first run was missed, in microseconds since the Unix epoch. */
  readonly sinceMicros: number;
  /** For how long the last run has observed the silence, up to `BRIEF_RUN_MS`. */
  readonly lastRunMs: number;
}

/** Counts the consecutive runs of a site in which its hub has not responded at all. A run ends when the site closes. */
export class MissedRuns {
  #earlier: Series | undefined;
  /** The series including this run, once this run counts as missed. */
  #current: Series | undefined;
  #hasResponse = true;

  /** Begins a run. `stored` is the `text` of the previous run. */
  begin(stored: string): void {
    const [count = 0, sinceMicros = 0, lastRunMs = 0] = stored.split(" ").map(Number);
    this.#earlier = count > 0 ? { count, sinceMicros, lastRunMs } : undefined;
    this.#hasResponse = false;
  }

  /** The series in its stored form, or an empty string if the hub has missed no run. */
  get text(): string {
    const series = this.#current ?? this.#earlier;
    return series ? `${series.count} ${series.sinceMicros} ${series.lastRunMs}` : "";
  }

  /** Whether further silence in this run would change `text`. */
  get isChanging(): boolean {
    return !this.#hasResponse && this.#current?.lastRunMs !== BRIEF_RUN_MS;
  }

  /** Whether the hub has missed this run so far, and the previous run was too brief to wait any longer. */
  get isOutOfTime(): boolean {
    return this.#current !== undefined && this.#earlier !== undefined && this.#earlier.lastRunMs < BRIEF_RUN_MS;
  }

  /** Returns whether the hub has missed enough earlier runs, and the first of them is at least `spanMs` ago. */
  hasLasted(spanMs: number, nowMicros: number): boolean {
    const { count = 0, sinceMicros = 0 } = this.#earlier ?? {};
    return count >= MISSED_RUNS_MAX && nowMicros - sinceMicros >= spanMs * 1_000;
  }

  /** Records that this run has observed `runMs` of silence. */
  observeSilence(runMs: number, hasFailed: boolean, nowMicros: number): void {
    if (this.#hasResponse || !(hasFailed || this.#current || runMs >= MISSED_AFTER_MS)) return;
    // The clock may have been set back since the series began.
    const sinceMicros = Math.min((this.#current ?? this.#earlier)?.sinceMicros ?? nowMicros, nowMicros);
    const lastRunMs = Math.min(Math.round(runMs), BRIEF_RUN_MS);
    this.#current = { count: (this.#earlier?.count ?? 0) + 1, sinceMicros, lastRunMs };
  }

  observeResponse(): void {
    this.#earlier = this.#current = undefined;
    this.#hasResponse = true;
  }
}
