import type { Operation } from "@concordat/storage";
import { jsonRow } from "./meta.js";

/** The times of pulls from one partner, by this node's wall clock, in microseconds since the Unix epoch. */
export interface PullTimes {
  /** The time of the last completed pull. */
  readonly lastPullAtMicros: number;
  /** The last time that this node was fully in sync with the partner. */
  readonly wholeAtMicros: number;
  /** Set if the pull belonged to no link. Such a partner may return although the list of partners lacks it. */
  readonly isUnlisted?: true;
}

export const PULL_TIMES = jsonRow<readonly (readonly [origin: string, times: PullTimes])[]>("pulled");

/**
 * How often pull times are stored. A crash can lose the updates from one such interval, which only makes the lag look
 * larger.
 */
const WRITTEN_EVERY_MICROS = 60_000_000;

/**
 * Tracks the pull times of all partners, by origin. The times are stored as part of other commits about once a minute,
 * or sooner if the number of partners has changed. They are also stored when the replica closes. They are part of the
 * database, so restoring a backup restores the times too.
 */
export class PartnerPullTimes {
  readonly #times: Map<string, PullTimes>;
  #written: ReadonlyMap<string, PullTimes>;
  /**
   * The largest difference between any partner's current and stored pull times. The value is cached because a hub has
   * too many partners to recompute it on each commit.
   */
  #unwrittenMicrosMax = 0;

  constructor(written: ReadonlyMap<string, PullTimes> = new Map()) {
    this.#times = new Map(written);
    this.#written = written;
  }

  of(origin: string): PullTimes | undefined {
    return this.#times.get(origin);
  }

  /** The last time at which this node was in sync with all partners that it has pulled from. */
  get oldestWholeMicros(): number {
    return this.#times.values().reduce((oldest, { wholeAtMicros }) => Math.min(oldest, wholeAtMicros), Infinity);
  }

  observePulled(origin: string, times: PullTimes): void {
    this.#times.set(origin, times);
    this.#unwrittenMicrosMax = Math.max(this.#unwrittenMicrosMax, this.#unwrittenMicros(origin, times));
  }

  /**
   * Records that this node was still in sync at `wholeAtMicros`, because the partner would have announced any change.
   */
  observeWhole(origin: string, wholeAtMicros: number): void {
    const times = this.#times.get(origin);
    if (times) this.observePulled(origin, { ...times, wholeAtMicros });
  }

  /** Drops the times of former partners that this node has not pulled from since `throughMicros`. */
  forget(isPartner: (origin: string) => boolean, throughMicros: number): void {
    for (const [origin, { isUnlisted, lastPullAtMicros }] of this.#times)
      if (!isUnlisted && !isPartner(origin) && lastPullAtMicros <= throughMicros) this.#times.delete(origin);
  }

  /** Returns the operation that stores the times, if a write is due. With `last`, even recent changes are stored. */
  takeOperations({ last = false } = {}): Operation[] {
    const isDue = this.#unwrittenMicrosMax >= (last ? 1 : WRITTEN_EVERY_MICROS);
    if (!isDue && this.#times.size === this.#written.size) return [];
    this.#unwrittenMicrosMax = 0;
    this.#written = new Map(this.#times);
    return [PULL_TIMES.write([...this.#times])];
  }

  #unwrittenMicros(origin: string, { wholeAtMicros }: PullTimes): number {
    // Use the absolute difference, so that times from a clock that was ahead are corrected too.
    return Math.abs(wholeAtMicros - (this.#written.get(origin)?.wholeAtMicros ?? 0));
  }
}
