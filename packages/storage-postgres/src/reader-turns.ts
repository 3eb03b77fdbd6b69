import type { LongReader, ReadTurn } from "@concordat/storage";

/** The sessions that long readers leave to other reads. A write can hold one snapshot while it opens a second. */
const SHORT_READ_SESSIONS = 2;
/** The sessions that remain for writes even if readers have borrowed turns. */
const WRITE_SESSIONS = 1;
/** The share of the turns that bulk readers leave to streams, so that replication continues during exports. */
const STREAM_SHARE = 1 / 7;

/** The right to occupy one snapshot session for a long time. */
export class Turn implements ReadTurn {
  #onRelease: (() => void) | undefined;

  constructor(
    readonly reader: LongReader,
    onRelease: () => void,
  ) {
    this.#onRelease = onRelease;
  }

  /** Whether `reader` may share the session of this turn without a turn of its own. */
  covers(reader: LongReader): boolean {
    return this.reader === "bulk" || reader === "stream";
  }

  /** Moves the turn to a new object, after which `release` does nothing. Returns `undefined` if it was released. */
  transfer(): Turn | undefined {
    const onRelease = this.#onRelease;
    this.#onRelease = undefined;
    return onRelease && new Turn(this.reader, onRelease);
  }

  release(): void {
    const onRelease = this.#onRelease;
    this.#onRelease = undefined;
    onRelease?.();
  }
}

interface Waiter {
  readonly reader: LongReader;
  readonly begin: (turn: Turn) => void;
}

/** Limits the snapshot sessions of long readers. Readers get their turns in the order in which they asked. */
export class ReaderTurns {
  readonly #turnsMax: number;
  readonly #bulkTurnsMax: number;
  readonly #borrowingMax: number;
  readonly #taken: Record<LongReader, number> = { bulk: 0, stream: 0 };
  readonly #waiting = new Set<Waiter>();

  constructor(sessionsMax: number) {
    // Even the smallest pool has one turn for a bulk reader, and one for a stream.
    this.#turnsMax = Math.max(2, sessionsMax - SHORT_READ_SESSIONS);
    this.#bulkTurnsMax = this.#turnsMax - Math.ceil(this.#turnsMax * STREAM_SHARE);
    this.#borrowingMax = sessionsMax - WRITE_SESSIONS;
  }

  /** Whether long readers have taken a session that is normally left to writes and short reads. */
  get isOverdrawn(): boolean {
    return this.#takenCount > this.#turnsMax;
  }

  get #takenCount(): number {
    return this.#taken.bulk + this.#taken.stream;
  }

  /** Waits for a turn. Rejects with the signal's reason if `signal` aborts first. */
  take(reader: LongReader, signal: AbortSignal | undefined): Promise<Turn> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const giveUp = (): void => {
        this.#waiting.delete(waiter);
        reject(signal?.reason);
      };
      const begin = (turn: Turn): void => {
        signal?.removeEventListener("abort", giveUp);
        resolve(turn);
      };
      const waiter = { reader, begin };
      signal?.addEventListener("abort", giveUp, { once: true });
      this.#waiting.add(waiter);
      this.#admit();
    });
  }

  /**
   * Admits the first waiting reader of this type beyond the usual limits, unless that leaves no session for writes.
   *
   * @returns false if that reader is still waiting.
   */
  lendTo(reader: LongReader): boolean {
    const waiter = [...this.#waiting].find((one) => one.reader === reader);
    if (waiter === undefined) return true;
    if (this.#takenCount >= this.#borrowingMax) return false;
    this.#begin(waiter);
    return true;
  }

  /** Returns whether releasing `turn` would make room for `reader`. */
  isInTheWay(turn: Turn, reader: LongReader): boolean {
    return turn.reader === "bulk" || !this.#isAtBulkLimit(reader);
  }

  #isAtBulkLimit(reader: LongReader): boolean {
    return reader === "bulk" && this.#taken.bulk >= this.#bulkTurnsMax;
  }

  #admit(): void {
    for (const waiter of this.#waiting) {
      // Borrowed turns do not count against the share of the streams, as long as a session is free.
      const regularCount = Math.min(this.#taken.bulk, this.#bulkTurnsMax) + this.#taken.stream;
      if (regularCount >= this.#turnsMax || this.#takenCount >= Math.max(this.#turnsMax, this.#borrowingMax)) return;
      if (!this.#isAtBulkLimit(waiter.reader)) this.#begin(waiter);
    }
  }

  #begin(waiter: Waiter): void {
    const { reader, begin } = waiter;
    this.#waiting.delete(waiter);
    this.#taken[reader] += 1;
    begin(new Turn(reader, () => this.#release(reader)));
  }

  #release(reader: LongReader): void {
    this.#taken[reader] -= 1;
    this.#admit();
  }
}
