// A restored headquarters cannot know what it has forgotten, such as a shop that opened after the backup.
import type { Database } from "./node.ts";

/** The area of the entries that no shop receives. */
const HEADQUARTERS_AREA = "headquarters";

/** Why headquarters cannot vouch for any day: it was restored, or some writes of the shops wait for approval. */
export type Hold = "restored" | "waiting-writes";

/** A restore gives the database a new server UUID, which no `database` entry has until the owner confirms it. */
export const findHold = async (db: Database): Promise<Hold | undefined> => {
  const { serverUuid, waitingWrites } = db.status();
  if ((await db.kinds.database.count()) === 0 && (await isOriginal(db))) await confirmDatabase(db, "The first start");
  if (waitingWrites) return "waiting-writes";
  return (await db.kinds.database.count({ serverUuid })) === 0 ? "restored" : undefined;
};

/**
 * Judges a database that has no `database` entry, as after a restore of the very first backup. The database is the
 * original if it is new, or if it has created a till under its present server UUID.
 */
const isOriginal = async (db: Database): Promise<boolean> => {
  const { serverUuid, ruv } = db.status();
  if ([...ruv.keys()].every((server) => server === serverUuid)) return true;
  return (await db.kinds.till.query()).entries.some(({ createdAt }) => createdAt.server === serverUuid);
};

/** Records that this database has everything that the shops can return. */
export const confirmDatabase = (db: Database, confirmedBy: string): Promise<unknown> =>
  db.kinds.database.save({ area: HEADQUARTERS_AREA, serverUuid: db.status().serverUuid, confirmedBy });
