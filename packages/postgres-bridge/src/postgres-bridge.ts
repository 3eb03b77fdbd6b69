import { type Archive, type Replica, ReplicaError } from "@concordat/replica";
import { expectOnlyOptions } from "@concordat/replica/portable";
import { BridgeHealth } from "./bridge-health.js";
import { catchUp, runBridge } from "./bridge-loop.js";
import { type PostgresBridgeStatus, readStatus } from "./bridge-status.js";
import { inTransaction } from "./sql/sql-transaction.js";
import { archiveRows } from "./to-postgres/archive-rows.js";
import { expectBridgeNode, expectBridgeOptions, type PostgresBridgeOptions } from "./turn/bridge-options.js";
import { becomeOwner } from "./turn/turn.js";

/** The result of `postgresBridge`. Its methods throw `invalid_argument` if `db` is a site or lacks one of the kinds. */
export interface PostgresBridge {
  /**
   * Keeps copying changes in both directions, and resolves once `signal` aborts or `db` closes. After an error, it
   * tries again with a growing pause. Errors appear in `status`, and in the node's health and log if they persist.
   */
  run(db: Replica, options?: { readonly signal?: AbortSignal | undefined }): Promise<void>;
  /**
   * Copies the pending changes in both directions, and retries some of the rows that are set aside. It also runs the
   * comparison of the view when that is due. If the bridge of another node is active, it copies nothing and resolves
   * with `standby`.
   *
   * An error that is no row's fault, such as a lost connection or a missing grant, stops its own direction. The call
   * rejects with that error once the other direction has caught up. The process may be killed at any time.
   */
  catchUp(db: Replica): Promise<PostgresBridgeStatus["state"]>;
  /** Checks the triggers, and counts the backlog and the rows that are set aside. The cost grows with those numbers. */
  status(db: Replica): Promise<PostgresBridgeStatus>;
  /** Makes this node's bridge the active one. The former bridge stands by after its current transaction. */
  takeOver(db: Replica): Promise<void>;
  /** The archive for retention rules. Without it, the bridge sets the deletion of each expired entry aside. */
  readonly archive: Archive;
}

/**
 * Creates a bridge between a full node and the tables of an existing PostgreSQL database. Install `POSTGRES_BRIDGE_SQL`
 * first. A row that either side rejects is set aside in the table `bridge_rejected`, and is retried.
 *
 * @throws ReplicaError `invalid_argument`.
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
 *   await bridge.run(db);
 * };
 * ```
 */
export const postgresBridge = (options: PostgresBridgeOptions): PostgresBridge => {
  expectBridgeOptions(options);
  const onFullNode =
    <T>(method: (db: Replica) => Promise<T>) =>
    async (db: Replica): Promise<T> => {
      expectBridgeNode(db, options);
      return method(db);
    };
  return {
    run: async (db, given = {}) => {
      expectBridgeNode(db, options);
      return runBridge(db, options, parseSignal(given));
    },
    catchUp: onFullNode((db) => catchUp(db, options)),
    status: onFullNode((db) => readStatus(db, options)),
    takeOver: onFullNode(async (db) => {
      await inTransaction(options, (sql) => becomeOwner(db, sql));
      BridgeHealth.of(db, options).observeStandby(undefined);
    }),
    archive: (rows) => archiveRows(options, rows),
  };
};

const parseSignal = (options: { readonly signal?: AbortSignal | undefined }): AbortSignal | undefined => {
  if (!(options instanceof AbortSignal)) {
    expectOnlyOptions(options, { signal: true });
    if (options.signal === undefined || options.signal instanceof AbortSignal) return options.signal;
  }
  throw new ReplicaError("invalid_argument", "The options of run are invalid. Pass an AbortSignal as { signal }.");
};
