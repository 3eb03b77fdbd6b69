// A restored headquarters cannot know what it has forgotten, such as a shop that opened after the backup.
import type { Database } from "./node.ts";

/** The area of the entries that no shop receives. */
const HEADQUARTERS_AREA = "headquarters";

/** Why headquarters cannot vouch for any day: it was restored, or some writes of the shops wait for approval. */
export type Hold = "restored" | "waiting-writes";

/** A restore gives the database a new server UUID, which no `database` entry has until the owner confirms it. */
export const findHold = async (db: Database): Promise<Hold | undefined> => {
  const { serverUuid, waitingWrites } = db.status();
  if ((await db.kinds.database.count()) === 0) await confirmDatabase(db, "The first start");
  if (waitingWrites) return "waiting-writes";
  return (await db.kinds.database.count({ serverUuid })) === 0 ? "restored" : undefined;
};

/** Records that this database has everything that the shops can return. */
export const confirmDatabase = (db: Database, confirmedBy: string): Promise<unknown> =>
  db.kinds.database.save({ area: HEADQUARTERS_AREA, serverUuid: db.status().serverUuid, confirmedBy });
