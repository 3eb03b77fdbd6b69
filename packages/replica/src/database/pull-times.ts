import type { Operation } from "@concordat/storage";
import { jsonRow } from "./meta.js";

/** By this node's wall clock, in microseconds since the Unix epoch. */
export interface PullTimes {
  /** The last complete pull. */
  readonly lastPullAtMicros: number;
  /** When this node last had everything that the partner had. */
  readonly wholeAtMicros: number;
}

export const PULL_TIMES = jsonRow<readonly (readonly [origin: string, times: PullTimes])[]>("pulled");

/** A crash may lose this much, which only makes a lag look larger. */
const WRITTEN_EVERY_MICROS = 60_000_000;

/**
 * The pull times of all partners, by origin. Stored with other commits, at most once a minute, and with the last one.
 * They belong to the content, so that a restored database has the times of its backup.
 */
export class PartnerPullTimes {
  readonly #times: Map<string, PullTimes>;
  #written: ReadonlyMap<string, PullTimes>;

  constructor(written: ReadonlyMap<string, PullTimes> = new Map()) {
    this.#times = new Map(written);
    this.#written = written;
  }

  of(origin: string): PullTimes | undefined {
    return this.#times.get(origin);
  }

  notePulled(origin: string, times: PullTimes): void {
    this.#times.set(origin, times);
  }

  /** The partner would have announced changes since the last pull. */
  noteWhole(origin: string, wholeAtMicros: number): void {
    const times = this.#times.get(origin);
    if (times) this.#times.set(origin, { ...times, wholeAtMicros });
  }

  /** Drops former partners without a pull since `throughMicros`. */
  forget(isPartner: (origin: string) => boolean, throughMicros: number): void {
    for (const [origin, { lastPullAtMicros }] of this.#times)
      if (!isPartner(origin) && lastPullAtMicros <= throughMicros) this.#times.delete(origin);
  }

  /** @param last whether to write even recent changes. */
  takeOperations({ last = false } = {}): Operation[] {
    const lostMicros = Math.max(0, ...[...this.#times].map(([origin, times]) => this.#unwrittenMicros(origin, times)));
    if (lostMicros < (last ? 1 : WRITTEN_EVERY_MICROS) && this.#times.size === this.#written.size) return [];
    this.#written = new Map(this.#times);
    return [PULL_TIMES.write([...this.#times])];
  }

  #unwrittenMicros(origin: string, { wholeAtMicros }: PullTimes): number {
    // In both directions, to correct times from a clock that was ahead.
    return Math.abs(wholeAtMicros - (this.#written.get(origin)?.wholeAtMicros ?? 0));
  }
}
