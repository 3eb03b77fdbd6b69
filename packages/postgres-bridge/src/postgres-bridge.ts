import type { Archive, Replica } from "@concordat/replica";
import { archiveRows } from "./archive-rows.js";
import { expectBridgeNode, expectBridgeOptions, type PostgresBridgeOptions } from "./bridge-options.js";
import { type PostgresBridgeStatus, readStatus } from "./bridge-status.js";
import { inTransaction } from "./sql-transaction.js";
import { copyToConcordat } from "./to-concordat.js";
import { copyToPostgres } from "./to-postgres.js";
import { becomeOwner, takeTurn } from "./turn.js";

/** The result of `postgresBridge`. Its methods throw `invalid_argument` if `db` is a site or lacks one of the kinds. */
export interface PostgresBridge {
  /**
   * Copies the pending changes in both directions, and retries some of the rows that are set aside. Call it in a loop.
   * It also runs the comparison of the view when that is due.
   * If the bridge of another node is active, it copies nothing and resolves with `standby`.
   *
   * An error that is no row's fault, such as a lost connection or a missing grant, stops its own direction. The call
   * rejects with that error once the other direction has caught up. The process may be killed at any time.
   */
  catchUp(db: Replica): Promise<PostgresBridgeStatus["state"]>;
  /** Checks the triggers, and counts the backlog and the rows that are set aside. The cost grows with those numbers. */
  status(db: Replica): Promise<PostgresBridgeStatus>;
  /** Makes this node's bridge the active one. The former bridge stands by after its current transaction. */
  takeOver(db: Replica): Promise<void>;
  /** The archive for retention rules. Without it, the bridge would delete the rows of expired entries. */
  readonly archive: Archive;
}

/**
 * Creates a bridge between a full node and the tables of an existing PostgreSQL database. Install `POSTGRES_BRIDGE_SQL`
 * first. A row that either side rejects is set aside in the table `bridge_rejected`, and is retried.
 *
 * @throws ReplicaError `invalid_argument`.
 * @experimental
 *
 * @example
 * ```ts
 * import type { Replica } from "@concordat/replica";
 * import { type PostgresBridgeOptions, postgresBridge } from "@concordat/postgres-bridge";
 *
 * export const copyChanges = async (db: Replica, pool: PostgresBridgeOptions["pool"]) => {
 *   const bridge = postgresBridge({
 *     pool,
 *     published: ["product"],
 *     tables: { order: { name: "orders", toColumns: ({ placedAt }) => ({ placed_at: placedAt }) } },
 *   });
 *   await bridge.catchUp(db);
 * };
 * ```
 */
export const postgresBridge = (options: PostgresBridgeOptions): PostgresBridge => {
  expectBridgeOptions(options);
  const { pool, tables } = options;
  const onFullNode =
    <T>(method: (db: Replica) => Promise<T>) =>
    async (db: Replica): Promise<T> => {
      expectBridgeNode(db, options);
      return method(db);
    };
  return {
    catchUp: onFullNode((db) => catchUp(db, options)),
    status: onFullNode((db) => readStatus(db, options)),
    takeOver: onFullNode((db) => inTransaction(pool, (sql) => becomeOwner(db, sql))),
    archive: (rows) => inTransaction(pool, (sql) => archiveRows(sql, tables, rows)),
  };
};

const catchUp = async (db: Replica, options: PostgresBridgeOptions): Promise<PostgresBridgeStatus["state"]> => {
  const directions = new Set([copyToConcordat, copyToPostgres]);
  const errors: unknown[] = [];
  let hasMore: boolean;
  do {
    hasMore = false;
    for (const direction of directions) {
      try {
        const outcome = await takeTurn(db, options, direction);
        if (outcome === "standby") return "standby";
        hasMore ||= outcome === "more";
      } catch (error) {
        errors.push(error);
        directions.delete(direction);
      }
    }
  } while (hasMore);
  if (errors.length > 0) throw errors[0];
  return "active";
};
