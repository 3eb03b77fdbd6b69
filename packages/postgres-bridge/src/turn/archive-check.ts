// Notices a restore of PostgreSQL that has lost archived rows. Both sides keep the time of the last archived batch.
import { crc32 } from "node:zlib";
import { ruvSummary } from "@concordat/crdt";
import { notesIn, type Replica } from "@concordat/replica";
import { internalsOf, readLocalNotes } from "@concordat/replica/internal";
import type { Sql } from "../sql/sql-transaction.js";
import { keyOfMapping, type PostgresBridgeOptions } from "./bridge-options.js";
import type { Progress } from "./progress.js";

/** Stores the time of a batch in the transaction that archives it. The time never goes back, even if the clock does. */
export const recordArchiving = (sql: Sql, { nowMs, viewChecks }: Progress): Promise<unknown> =>
  sql.run("update bridge_position set view_checks = $1", {
    ...viewChecks,
    archivedAtMs: Math.max(nowMs, (viewChecks?.archivedAtMs ?? 0) + 1),
  });

/** Copies the time of the last archived batch to the node, or records a loss if PostgreSQL's time has gone back. */
export const checkArchive = async (
  turn: PostgresBridgeOptions & { db: Replica; progress: Progress },
): Promise<void> => {
  const { db, progress } = turn;
  const { queries } = internalsOf(db);
  const { archivedAtMs = 0, heartbeat, lostArchive } = progress.viewChecks ?? {};
  const name = `archived by ${crc32(keyOfMapping(turn))}`;
  const [note = "0"] = await queries.current(({ store }) => readLocalNotes(store, [name]));
  const untilMs = Number(note);
  if (archivedAtMs > untilMs) await db.transact((tx) => notesIn(tx).write(name, String(archivedAtMs)));
  if (archivedAtMs >= untilMs) return;
  const sinceMs = Math.max(archivedAtMs, heartbeat?.atMs ?? 0);
  // As long as the node has the tombstones, the bridge sets each lost row aside instead, and can store it again.
  const isLost = ruvSummary(queries.database.state.ruv).newestPurged > 1_000 * sinceMs;
  const lost = isLost && { lostArchive: { sinceMs: lostArchive?.sinceMs ?? sinceMs, untilMs } };
  progress.viewChecks = { ...progress.viewChecks, archivedAtMs: untilMs, ...lost };
};
