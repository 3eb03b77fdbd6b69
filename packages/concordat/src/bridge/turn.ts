import type { ServerUuid } from "@concordat/crdt";
import { notesIn, type Replica, ReplicaError } from "@concordat/replica";
import type { PostgresBridgeOptions } from "./bridge-options.js";
import { inTransaction, type Sql } from "./sql-transaction.js";

/** Limits the time for which one direction holds its locks, and keeps the other direction waiting. */
export const BATCH_SIZE = 500;

/** The single row of `bridge_position`. */
export interface Progress {
  /** The node whose bridge is active. The other fields are valid only on that node. */
  owner: ServerUuid | null;
  /** The position in the change feed up to which PostgreSQL has the changes. */
  position: string | null;
  /** A position after all of the bridge's writes. The feed reports a reset there if the node has lost any of them. */
  checkpoint: string | null;
  /** The next page of a full comparison. The pages without a kind come first, and look for deleted entries. */
  comparison: { readonly kind?: string; readonly after?: string } | null;
}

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
    const stored = await readProgress(sql);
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
    if (JSON.stringify(progress) !== JSON.stringify(stored))
      await sql(
        "update bridge_position set position = $1, checkpoint = $2, comparison = $3",
        progress.position,
        progress.checkpoint,
        progress.comparison,
      );
    return hasMore ? "more" : "done";
  });

export const readProgress = async (sql: Sql): Promise<Progress> => {
  const [progress] = await sql<Progress & { hasOwnOutbox: boolean }>(
    `select owner, position, checkpoint, comparison, (
       select count(distinct relnamespace) = 1 from pg_class where oid in ('outbox'::regclass, bridge_position.tableoid)
     ) as "hasOwnOutbox"
     from bridge_position`,
  );
  if (progress?.hasOwnOutbox) return progress;
  throw new ReplicaError(
    "invalid_argument",
    progress
      ? "The search path finds an unrelated table named outbox. Put the bridge's schema first in the search path."
      : "The table bridge_position is empty. Run: insert into bridge_position default values",
  );
};

/** A restore or a refresh changes the server UUID but keeps local notes, so a node recognizes its former UUIDs. */
const OWNER_NOTE = "bridge ";

/** Returns whether this node owns the bridge, or may claim it because no node does. */
export const isOwner = async (db: Replica, { owner }: Progress): Promise<boolean> => {
  if (owner === null || owner === db.serverUuid) return true;
  const { result } = await db.transact((tx) => notesIn(tx).read([OWNER_NOTE + owner]));
  return result[0] !== undefined;
};

export const becomeOwner = async (db: Replica, sql: Sql): Promise<void> => {
  const { serverUuid } = db;
  await db.transact((tx) => notesIn(tx).write(OWNER_NOTE + serverUuid, "owner"));
  await sql("update bridge_position set owner = $1", serverUuid);
};

const isReset = async (db: Replica, after: string): Promise<boolean> => {
  for await (const { kind } of db.changes({ after, follow: false })) return kind === "reset";
  return false;
};
