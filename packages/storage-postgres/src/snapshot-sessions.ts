import type { LongReader } from "@concordat/storage";
import type { Connection } from "./connection.js";
import type { ConnectionPool } from "./connection-pool.js";
import { ReaderTurns, type Turn } from "./reader-turns.js";
import { SharedView } from "./shared-view.js";
import { later } from "./system-time.js";

/** How often to look for a stalled reader while another reader is waiting for a session. */
const LOOK_EVERY_MS = 250;
/** A reader is considered stalled if it has not requested a page for this long. */
const STILL_MS = 1_000;
/** Long readers are more patient with each other, because no write waits for them, and a restart repeats much work. */
const STILL_IN_TURN_MS = 5_000;

/**
 * Manages the read transactions of all snapshots. Long readers queue for turns, so that sessions remain for writers and
 * short reads. A reader that waits for the turn of a stalled reader borrows a free session. If no session is free, the
 * longest-stalled transaction is ended. A client that has stopped reading therefore cannot block other readers.
 */
export class SnapshotSessions {
  readonly #views = new Set<SharedView>();
  readonly #turns: ReaderTurns;

  constructor(
    private readonly pool: ConnectionPool,
    sessionsMax: number,
  ) {
    this.#turns = new ReaderTurns(sessionsMax);
  }

  waitForTurn(reader: LongReader, signal: AbortSignal | undefined): Promise<Turn> {
    const isInTheWay = ({ turn }: SharedView): boolean => turn !== undefined && this.#turns.isInTheWay(turn, reader);
    const passStalledReader = (): void => {
      const stalled = findStillest([...this.#views].filter(isInTheWay), STILL_IN_TURN_MS);
      if (stalled === undefined || this.#turns.lendTo(reader)) return;
      // The stalled reader's turn may itself have been borrowed, and is then not passed on.
      void stalled.end().then(() => this.#turns.lendTo(reader));
    };
    const taking = this.#turns.take(reader, signal);
    // A loop that starts a reader in each of its steps would otherwise wait for the next look every time.
    passStalledReader();
    return lookingUntil(taking, passStalledReader);
  }

  /**
   * Opens a read transaction. `settledNow` returns the store's commit count, which is used later to check whether the
   * view is stale.
   */
  async open(settledNow: () => number): Promise<SharedView> {
    let settled = 0;
    const connection = await this.#take(async (session) => {
      settled = settledNow();
      // The snapshot is taken by the first statement, not by BEGIN.
      await session.run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT 1");
    });
    const view: SharedView = new SharedView(connection, settled, () => {
      this.#views.delete(view);
      this.pool.give(connection);
    });
    this.#views.add(view);
    return view;
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  #take(begin: (connection: Connection) => Promise<void>): Promise<Connection> {
    return lookingUntil(this.pool.takeFor(begin), () => {
      if (!this.pool.isExhausted) return;
      // A write that waits for its second snapshot must not lose its first one because of a borrowed session.
      const views = [...this.#views].filter(({ turn }) => turn !== undefined || !this.#turns.isOverdrawn);
      void findStillest(views, STILL_MS)?.end();
    });
  }
}

/** Calls `look` regularly until `waiting` settles. */
const lookingUntil = async <T>(waiting: Promise<T>, look: () => void): Promise<T> => {
  const repeat = (): void => {
    look();
    cancel = later(LOOK_EVERY_MS, repeat);
  };
  let cancel = later(LOOK_EVERY_MS, repeat);
  try {
    return await waiting;
  } finally {
    cancel();
  }
};

const findStillest = (views: SharedView[], stillMsMin: number): SharedView | undefined => {
  const [stillest] = views.sort((one, other) => other.stillMs - one.stillMs);
  return stillest !== undefined && stillest.stillMs >= stillMsMin ? stillest : undefined;
};
