import type { Operation, Snapshot } from "@concordat/storage";
import { jsonRow } from "./meta.js";

/**
 * The time up to which this node's history may lack records, in microseconds. That is the time of the newest removed
 * record, or of the last change before history was turned on. The row is absent if neither event has happened in this
 * database. For example, it is absent if the database was filled by a refresh or a restore.
 */
export const HISTORY_FLOOR = jsonRow<number>("history-floor");

/** Returns the operations that raise the floor to `micros`. The caller must hold the write lock. */
export const raisedFloor = async (source: Pick<Snapshot, "getMany">, micros: number): Promise<Operation[]> =>
  micros > 0 && micros > ((await HISTORY_FLOOR.read(source)) ?? 0) ? [HISTORY_FLOOR.write(micros)] : [];
