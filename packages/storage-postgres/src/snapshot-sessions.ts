import type { Connection } from "./connection.js";
import type { ConnectionPool } from "./connection-pool.js";
import { SharedView } from "./shared-view.js";
import { later } from "./system-time.js";

/** How often to look for a stalled reader while another reader is waiting for a session. */
const LOOK_EVERY_MS = 250;
/** A reader is considered stalled if it has not requested a page for this long. */
const STILL_MS = 1_000;

/**
 * Manages the read transactions of all snapshots. If all sessions are in use and a caller is waiting, the
 * longest-stalled transaction is ended. A client that has stopped reading therefore cannot block writers and short
 * reads.
 */
export class SnapshotSessions {
  readonly #views = new Set<SharedView>();

  constructor(private readonly pool: ConnectionPool) {}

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

  async #take(begin: (connection: Connection) => Promise<void>): Promise<Connection> {
    const look = (): void => {
      if (this.pool.isExhausted) this.#endStillReader();
      cancel = later(LOOK_EVERY_MS, look);
    };
    let cancel = later(LOOK_EVERY_MS, look);
    try {
      return await this.pool.takeFor(begin);
    } finally {
      cancel();
    }
  }

  #endStillReader(): void {
    const [stillest] = [...this.#views].sort((one, other) => other.stillMs - one.stillMs);
    if (stillest !== undefined && stillest.stillMs >= STILL_MS) void stillest.end();
  }
}
