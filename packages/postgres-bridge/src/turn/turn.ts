import { isDeepStrictEqual } from "node:util";
import { notesIn, type Replica, ReplicaError } from "@concordat/replica";
import { BRIDGE_NOTE, internalsOf, withEntrySnapshot } from "@concordat/replica/internal";
import { type ConnectionOptions, inTransaction, type Sql } from "../sql/sql-transaction.js";
import type { UnwatchedTable } from "../sql/view-sources.js";
import { checkArchive } from "./archive-check.js";
import type { PostgresBridgeOptions } from "./bridge-options.js";
import type { Progress } from "./progress.js";
import { type Heartbeat, nextHeartbeat } from "./standby.js";

/** Limits the time for which one direction holds its locks, and keeps the other direction waiting. */
export const BATCH_SIZE = 500;

/** Thrown if the bridge's tables lack something that `POSTGRES_BRIDGE_SQL` installs. */
export class IncompleteInstallation extends ReplicaError {
  constructor(readonly home: string) {
    super("invalid_argument", `The bridge's SQL is outdated. Run POSTGRES_BRIDGE_SQL again in the schema ${home}.`);
  }
}

/** One SQL transaction in one direction. Changes to `progress` are committed with it. */
export interface Turn extends PostgresBridgeOptions {
  readonly db: Replica;
  readonly sql: Sql;
  readonly progress: Progress;
  /** Set if the turn has checked the triggers. */
  unwatched?: readonly UnwatchedTable[];
  /** Set if the turn may have changed `bridge_rejected`. */
  hasOutcomes?: true;
}

/** What a turn has learned about the health of the database. */
export type Findings = Pick<Progress, "home" | "setAside" | "viewChecks"> & Pick<Turn, "unwatched">;

export interface TurnOutcome {
  readonly kind: "more" | "done" | "standby";
  readonly findings?: Findings;
  /** What a turn on standby has read. It has no findings, because the active node reports those. */
  readonly standby?: Progress;
}

/**
 * Runs `work`, unless the bridge of another node is active.
 *
 * @param work returns whether more work may be left.
 */
export const takeTurn = (
  db: Replica,
  options: PostgresBridgeOptions & ConnectionOptions & Pick<Heartbeat, "isContinuous">,
  work: (turn: Turn) => Promise<boolean>,
): Promise<TurnOutcome> =>
  inTransaction(options, async (sql) => {
    const { serverUuid } = db;
    const stored = await readProgress(sql);
    if (!(await isOwner(db, stored))) return { kind: "standby", standby: stored };
    // An operator can name the owner in SQL, and the node must then recognize itself after a restore too.
    if (stored.owner !== serverUuid || stored.viewChecks?.heartbeat?.server !== serverUuid) await becomeOwner(db, sql);
    const progress = { ...stored };
    if (stored.checkpoint === null || (await isReset(db, stored.checkpoint))) progress.position = null;
    const turn: Turn = { ...options, db, sql, progress };
    await checkArchive(turn);
    const hasMore = await work(turn);
    if (db.serverUuid !== serverUuid) {
      // The database was replaced during the turn, so a lost entry may have looked like a deleted entry.
      await sql.run("rollback and chain");
      return { kind: "more", findings: stored };
    }
    progress.checkpoint = db.changes().position;
    const current = { server: serverUuid, atMs: stored.nowMs, isContinuous: options.isContinuous };
    const heartbeat = nextHeartbeat(stored.viewChecks?.heartbeat, current);
    progress.viewChecks = { ...progress.viewChecks, heartbeat };
    if (!isDeepStrictEqual(progress.viewChecks, stored.viewChecks))
      await sql.run("update bridge_position set view_checks = $1", progress.viewChecks);
    if (!isDeepStrictEqual({ ...progress, viewChecks: stored.viewChecks }, stored))
      await sql.run(
        "update bridge_position set position = $1, checkpoint = $2, comparison = $3",
        progress.position,
        progress.checkpoint,
        progress.comparison,
      );
    const { hasOutcomes, unwatched } = turn;
    const { setAside } = hasOutcomes ? await readProgress(sql) : stored;
    return { kind: hasMore ? "more" : "done", findings: { ...progress, setAside, ...(unwatched && { unwatched }) } };
  });

export const readProgress = async (sql: Sql): Promise<Progress> => {
  const [progress] = await sql.select<Progress & { readonly isInstalled: boolean }>(
    `select owner, position, checkpoint, comparison, home,
       coalesce(to_regclass(home || '.published')::text, 'published') as view,
       to_regprocedure(home || '.bridge_decide(uuid, text)') is not null
         and to_jsonb(bridge_position) ? 'view_checks' as "isInstalled",
       (select count(*) from bridge_rejected) as "setAside",
       to_jsonb(bridge_position) -> 'view_checks' as "viewChecks",
       floor(1000 * date_part('epoch', clock_timestamp())) as "nowMs"
     from bridge_position,
       (select relnamespace::regnamespace::text from pg_class where oid = 'bridge_position'::regclass) as own (home)
     limit 1`,
  );
  if (progress?.isInstalled) return progress;
  if (progress) throw new IncompleteInstallation(progress.home);
  throw new ReplicaError(
    "invalid_argument",
    "The table bridge_position is empty. Run: insert into bridge_position default values",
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
  await sql.run("update bridge_position set owner = $1", serverUuid);
};

const isReset = (db: Replica, after: string): Promise<boolean> =>
  withEntrySnapshot(internalsOf(db).queries, async (snapshot) => !(await snapshot.readChanges(after, 1)));
