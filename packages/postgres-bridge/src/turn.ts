import { isDeepStrictEqual } from "node:util";
import type { ServerUuid } from "@concordat/crdt";
import { notesIn, type Replica, ReplicaError } from "@concordat/replica";
import { BRIDGE_NOTE } from "@concordat/replica/internal";
import type { PostgresBridgeOptions } from "./bridge-options.js";
import { inTransaction, type Sql } from "./sql-transaction.js";

/** Limits the time for which one direction holds its locks, and keeps the other direction waiting. */
export const BATCH_SIZE = 500;

/** The single row of `bridge_position`. */
export interface Progress {
  /** The node whose bridge is active. The positions are valid only on that node. */
  owner: ServerUuid | null;
  /** The position in the change feed up to which PostgreSQL has the changes. */
  position: string | null;
  /** A position after all of the bridge's writes. The feed reports a reset there if the node has lost any of them. */
  checkpoint: string | null;
  /** The next page of a full comparison. The pages without a kind come first, and look for deleted entries. */
  comparison: { readonly kind?: string; readonly after?: string } | null;
  viewChecks: ViewChecks | null;
  /** Whether the table has the column `view_checks`, which the SQL of 0.10.0 did not create. */
  readonly storesViewChecks: boolean;
  /** The time on PostgreSQL's clock. */
  readonly nowMs: number;
}

/** What the bridge remembers in order to notice changes that never reached the outbox. */
interface ViewChecks {
  readonly triggerVersions: readonly string[];
  readonly running?: ViewComparison;
  readonly last?: ViewComparison;
}

interface ViewComparison {
  readonly startedAtMs: number;
  readonly differed: number;
}

/** Stands in for the column `view_checks`. Losing this memory only causes an additional comparison. */
const unstoredViewChecks = new WeakMap<PostgresBridgeOptions["pool"], ViewChecks | null>();

/** One SQL transaction in one direction. Changes to `progress` are committed with it. */
export interface Turn extends PostgresBridgeOptions {
  readonly db: Replica;
  readonly sql: Sql;
  readonly progress: Progress;
}

/**
 * Runs `work`, unless the bridge of another node is active.
 *
 * @param work returns whether more work may be left.
 */
export const takeTurn = (
  db: Replica,
  options: PostgresBridgeOptions,
  work: (turn: Turn) => Promise<boolean>,
): Promise<"more" | "done" | "standby"> =>
  inTransaction(options.pool, async (sql) => {
    const { serverUuid } = db;
    const stored = await readProgress(sql, options);
    if (!(await isOwner(db, stored))) return "standby";
    if (stored.owner !== serverUuid) await becomeOwner(db, sql);
    const progress = { ...stored };
    if (stored.checkpoint === null || (await isReset(db, stored.checkpoint))) progress.position = null;
    const hasMore = await work({ ...options, db, sql, progress });
    if (db.serverUuid !== serverUuid) {
      // The database was replaced during the turn, so a lost entry may have looked like a deleted entry.
      await sql("rollback and chain");
      return "more";
    }
    progress.checkpoint = db.changes().position;
    if (!progress.storesViewChecks) unstoredViewChecks.set(options.pool, progress.viewChecks);
    else if (!isDeepStrictEqual(progress.viewChecks, stored.viewChecks))
      await sql("update bridge_position set view_checks = $1", progress.viewChecks);
    if (!isDeepStrictEqual({ ...progress, viewChecks: stored.viewChecks }, stored))
      await sql(
        "update bridge_position set position = $1, checkpoint = $2, comparison = $3",
        progress.position,
        progress.checkpoint,
        progress.comparison,
      );
    return hasMore ? "more" : "done";
  });

export const readProgress = async (sql: Sql, { pool }: Pick<PostgresBridgeOptions, "pool">): Promise<Progress> => {
  const [progress] = await sql<Progress & { hasOwnOutbox: boolean }>(
    `select owner, position, checkpoint, comparison, (
       select count(distinct relnamespace) = 1 from pg_class where oid in ('outbox'::regclass, bridge_position.tableoid)
     ) as "hasOwnOutbox",
       to_jsonb(bridge_position) -> 'view_checks' as "viewChecks",
       to_jsonb(bridge_position) ? 'view_checks' as "storesViewChecks",
       floor(1000 * date_part('epoch', clock_timestamp())) as "nowMs"
     from bridge_position`,
  );
  if (progress?.hasOwnOutbox)
    return progress.storesViewChecks ? progress : { ...progress, viewChecks: unstoredViewChecks.get(pool) ?? null };
  throw new ReplicaError(
    "invalid_argument",
    progress
      ? "The search path finds an unrelated table named outbox. Put the bridge's schema first in the search path."
      : "The table bridge_position is empty. Run: insert into bridge_position default values",
  );
};

/**
 * Returns whether this node owns the bridge, or may claim it because no node does. A restore or a refresh changes the
 * server UUID but keeps the node's own notes, so a node recognizes its former UUIDs.
 */
export const isOwner = async (db: Replica, { owner }: Progress): Promise<boolean> => {
  if (owner === null || owner === db.serverUuid) return true;
  const { result } = await db.transact((tx) => notesIn(tx).read([BRIDGE_NOTE + owner]));
  return result[0] !== undefined;
};

export const becomeOwner = async (db: Replica, sql: Sql): Promise<void> => {
  const { serverUuid } = db;
  await db.transact((tx) => notesIn(tx).write(BRIDGE_NOTE + serverUuid, "owner"));
  await sql("update bridge_position set owner = $1", serverUuid);
};

const isReset = async (db: Replica, after: string): Promise<boolean> => {
  for await (const { kind } of db.changes({ after, follow: false })) return kind === "reset";
  return false;
};
