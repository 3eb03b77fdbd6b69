import { StorageError } from "@concordat/storage";
import type { Connection } from "./connection.js";
import type { Turn } from "./reader-turns.js";
import { monotonicMs } from "./system-time.js";

/**
 * A read transaction that is shared by all snapshots of the same state. The transaction ends when the last snapshot is
 * closed. It can end earlier if it is idle while other readers wait for a session.
 */
export class SharedView {
  #users = 1;
  #reads = 0;
  #readAtMs = monotonicMs();
  #isEnded = false;
  #turn: Turn | undefined;

  constructor(
    private readonly connection: Connection,
    /** The store's `settled` count when the view was taken. */
    readonly settled: number,
    /** Called once, when the session is free again. */
    private readonly onEnd: () => void,
  ) {}

  get isUsable(): boolean {
    return this.#users > 0 && !this.#isEnded && !this.connection.isLost;
  }

  /** The time since the view was last read, or 0 while a read is running or the view is ending. */
  get stillMs(): number {
    return this.#reads > 0 || this.#isEnded ? 0 : monotonicMs() - this.#readAtMs;
  }

  /** The turn of the long readers that use this view, if there are any. */
  get turn(): Turn | undefined {
    return this.#turn;
  }

  share(): this {
    this.#users += 1;
    this.#readAtMs = monotonicMs();
    return this;
  }

  /** Keeps `turn` until the view ends. A view needs only one turn, however many long readers share it. */
  keep(turn: Turn): void {
    if (this.#isEnded || this.#turn?.covers(turn.reader)) turn.release();
    else {
      this.#turn?.release();
      this.#turn = turn.transfer();
    }
  }

  /** Runs a read in this transaction. Throws `store_io` if the view has ended. */
  async read<T>(reading: (connection: Connection) => Promise<T>): Promise<T> {
    if (this.#isEnded) {
      const why = "it was idle while other readers were waiting for its session";
      throw new StorageError(
        "store_io",
        `The snapshot was closed because ${why}. Take a new snapshot, and read it without long pauses.`,
      );
    }
    this.#reads += 1;
    try {
      return await reading(this.connection);
    } finally {
      this.#reads -= 1;
      this.#readAtMs = monotonicMs();
    }
  }

  async leave(): Promise<void> {
    this.#users -= 1;
    if (this.#users === 0) await this.end();
  }

  /** Ends the transaction for all snapshots that share it. */
  async end(): Promise<void> {
    if (this.#isEnded) return;
    this.#isEnded = true;
    await this.connection.run("COMMIT").catch(() => {});
    this.onEnd();
    this.#turn?.release();
  }
}
