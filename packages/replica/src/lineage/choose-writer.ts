import { parseUuid, type ServerUuid, seenIn } from "@concordat/crdt";
import type { ProtocolLimits } from "@concordat/protocol";
import type { Storage } from "@concordat/storage";
import type { Clock } from "../api/ports.js";
import type { Database } from "../database/database.js";
import { isWriterOf, markerTextOf, newWriterUuid } from "../database/writer-uuid.js";
import { endsWithOwnCommit } from "./own-history.js";
import { serverLimitOf } from "./server-limit.js";
import { KEEPABLE_WRITER, KEPT_WRITER_MS_MAX, recentWriters } from "./writer-budget.js";

export interface WriterChoice {
  readonly clock: Clock;
  readonly limits: ProtocolLimits;
  readonly storage: Storage;
  readonly writerBudget: number | false;
}

/**
 * Chooses the writer UUID for a database that has just been opened.
 *
 * The node continues with its previous writer UUID if the marker proves that the database contains that writer's last
 * commit. Otherwise the disk may have been rolled back or copied, and the node generates a new writer UUID. If the
 * version vector is nearly full, or the node has exhausted its writer budget, the node may keep its writer UUID anyway.
 * It then relies on detecting and healing forks. A new writer adds a row to the version vector with its first change,
 * so a node that only reads adds no rows.
 */
export const chooseWriter = async (database: Database, choice: WriterChoice): Promise<ServerUuid> => {
  const { clock, limits, storage, writerBudget } = choice;
  const { formerWriter, state } = database;
  const markerText = storage.marker?.read() ?? "";
  const marked = writerIn(markerText, database);
  // Followers are written before the application can renew the server UUID of a disk that was restored with its marker.
  const isProven = marked !== undefined && !database.followers && markerText === markerTextOf(marked, state.ruv);
  const nowMicros = clock.wallMicros();
  const writersLeft = writerBudget === false ? Infinity : writerBudget - recentWriters(database, nowMicros).length;
  const incarnation = (writersLeft <= 1 && (await storage.incarnation?.())) || "";
  const keepable = await KEEPABLE_WRITER.read(database.store);

  // A marker that contradicts the disk, or a change in the storage's `incarnation`, is evidence of a rollback.
  const isUnsuspected =
    marked === undefined && keepable?.writer === formerWriter && keepable.incarnation === incarnation;
  const isRecent = Math.abs(nowMicros - seenIn(state.ruv)(formerWriter)) < KEPT_WRITER_MS_MAX * 1_000;
  const mayKeep = serverLimitOf(database, limits)?.isReached || (writersLeft <= 0 && isUnsuspected && isRecent);
  const keeps = !isProven && mayKeep && (await endsWithOwnCommit(database, formerWriter));
  const writer = isProven ? marked : keeps ? formerWriter : newWriterUuid(database.random, database.serverUuid);

  if (keepable?.writer !== writer && (writersLeft <= 1 || keepable !== undefined)) {
    const operation = KEEPABLE_WRITER.write(writersLeft <= 1 ? { writer, incarnation } : undefined);
    database.writeWithNext(operation);
    // The marker is about to be replaced, so store the evidence now instead of with the next commit. Ignore a failure,
    // because the database must open even if the disk is full.
    if (marked !== undefined && !isProven)
      await database.store.commit({ operations: [operation] }).catch(() => undefined);
  }
  return writer;
};

/** Returns the writer UUID in a marker, if that UUID belongs to this node. */
const writerIn = (markerText: string, { serverUuid }: Database): ServerUuid | undefined => {
  const writer = parseUuid(markerText.split(" ")[0] ?? "") as ServerUuid | undefined;
  return writer && isWriterOf(serverUuid, writer) ? writer : undefined;
};
