import type { Operation } from "@concordat/storage";
import { jsonRow } from "./meta.js";

/** Records which feed number was the newest at a given time, in microseconds since the Unix epoch. */
export type FeedMark = readonly [atMicros: number, sequence: number];

export const FEED_MARKS = jsonRow<readonly FeedMark[]>("marks");

/** The approximate number of time marks that are recorded per `changelogMaxAgeMs`. */
const MARKS_PER_AGE = 16;

/**
 * Maps times to feed numbers, because commit rows have no timestamps. Each time mark is stored as part of another
 * commit. If a time mark is lost, a new one is added later.
 */
export class FeedMarks {
  #marks: readonly FeedMark[];
  #isWritten = true;

  constructor(marks: readonly FeedMark[] = []) {
    this.#marks = marks;
  }

  get isEmpty(): boolean {
    return this.#marks.length === 0;
  }

  isDue(nowMicros: number, ageMs: number): boolean {
    const [lastMicros] = this.#marks.at(-1) ?? [Number.NEGATIVE_INFINITY];
    return Math.abs(nowMicros - lastMicros) >= (ageMs * 1_000) / MARKS_PER_AGE;
  }

  /** Adds a time mark if one is due. A time mark is also due after the clock has been set back. */
  observe(mark: FeedMark, ageMs: number): void {
    if (!this.isDue(mark[0], ageMs)) return;
    this.#marks = [...this.#marks, mark];
    this.#isWritten = false;
  }

  /**
   * Returns a feed number such that all earlier feed rows are older than `micros`. Also discards the earlier time
   * marks.
   */
  sequenceBefore(micros: number): number {
    const at = this.#marks.findLastIndex(([atMicros]) => atMicros <= micros);
    if (at > 0) {
      this.#marks = this.#marks.slice(at);
      this.#isWritten = false;
    }
    return at < 0 ? 0 : (this.#marks[0]?.[1] ?? 0);
  }

  takeOperations(): Operation[] {
    if (this.#isWritten) return [];
    this.#isWritten = true;
    return [FEED_MARKS.write(this.#marks)];
  }
}
