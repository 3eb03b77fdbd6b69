import { isTransactionKey } from "../outbox/outbox.js";
import { OUTBOX } from "../outbox/rows.js";
import { type Head, identityOf, STORAGE_FORMAT } from "./stored-rows.js";

/** A walk through the kept transactions reads this many of them in each direction. */
const NEIGHBOURS = 64;

/**
 * Thrown by a synchronous read of kept transactions that are only in the storage. `SharedRows` reads them, and repeats
 * the callback. Only the callbacks of `SharedRows` may therefore read a kept transaction other than the newest.
 */
export class UnreadRows {
  constructor(readonly keys: readonly string[]) {}
}

/**
 * Knows which kept transactions a tab has not read. A busy device keeps thousands, and needs only the oldest and the
 * newest until a node is restored. Their numbers have no gaps, because the oldest are always removed first.
 */
export class UnreadTransactions {
  /** A transaction that is not in memory can be in the storage only if its number is in this half-open range. */
  #start = 1;
  #end = 1;

  constructor(private readonly rows: Pick<ReadonlyMap<string, unknown>, "has">) {}

  /** @throws UnreadRows if only the storage can tell whether the row exists. */
  expectRead(key: string): void {
    if (!isTransactionKey(key) || this.rows.has(key)) return;
    const number = numberIn(key);
    if (number < this.#start || number >= this.#end) return;
    const isWalk = number === this.#start || [number - 1, number + 1].some((one) => this.rows.has(OUTBOX + one));
    throw new UnreadRows(isWalk ? this.#keysIn(number - NEIGHBOURS, number + NEIGHBOURS) : [key]);
  }

  /** Returns the unread transactions that a tab must have in memory once the store has this head. */
  neededBy(head: Head | undefined): string[] {
    return this.#keysIn(...neededRangeOf(head));
  }

  /**
   * Records a change of the rows.
   *
   * @param isComplete whether `changes` replaces all rows, and so lacks the kept transactions that were not read.
   */
  observe(head: Head | undefined, changes: ReadonlyMap<string, unknown>, isComplete: boolean): void {
    const [needed] = neededRangeOf(head);
    if (isComplete) [this.#start, this.#end] = [1, needed];
    else {
      this.#end = Math.min(this.#end, needed);
      for (const [key, row] of changes) if (row === undefined && isTransactionKey(key)) this.#start = this.#after(key);
    }
  }

  #after(key: string): number {
    return numberIn(key) < this.#end ? Math.max(this.#start, numberIn(key) + 1) : this.#start;
  }

  #keysIn(from: number, to: number): string[] {
    return transactionKeysIn(Math.max(from, this.#start), Math.min(to, this.#end)).filter((key) => !this.rows.has(key));
  }
}

/** Returns the keys of the transactions that a tab must have in memory. */
export const neededKeysOf = (head: Head | undefined): string[] => transactionKeysIn(...neededRangeOf(head));

export const numberIn = (key: string): number => Number(key.slice(OUTBOX.length));

/** A tab always has the newest transaction, and those that it has yet to send or that the cached entries lack. */
const neededRangeOf = (head: Head | undefined): [from: number, to: number] => {
  if (!(head && head.format <= STORAGE_FORMAT)) return [1, 1];
  const { confirmed, next, reflected } = identityOf(head);
  return [Math.max(Math.min(confirmed + 1, reflected + 1, next - 1), 1), next];
};

const transactionKeysIn = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, at) => OUTBOX + (from + at));
