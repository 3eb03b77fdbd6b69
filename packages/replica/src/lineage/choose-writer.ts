import { parseUuid, type ServerUuid } from "@concordat/crdt";
import type { ProtocolLimits } from "@concordat/protocol";
import type { Marker } from "@concordat/storage";
import type { Database } from "../database/database.js";
import { isWriterOf, markerTextOf, newWriterUuid } from "../database/writer-uuid.js";
import { endsWithOwnCommit } from "./own-history.js";
import { serverLimitOf } from "./server-limit.js";

/**
 * Chooses the writer UUID for a database that has just been opened.
 *
 * The node continues with its previous writer if the marker proves that the database contains that writer's last
 * commit. Otherwise the disk may have been rolled back or copied, and the node takes a new writer, unless the version
 * vector is nearly full. A new writer adds a row to the version vector with its first change, so a node that only reads
 * adds none.
 */
export const chooseWriter = async (
  database: Database,
  marker: Marker | undefined,
  limits: ProtocolLimits,
): Promise<ServerUuid> => {
  const proven = writerProvenBy(marker?.read() ?? "", database);
  if (proven) return proven;
  // At the limit, more rows would stop replication. The node then relies on detecting and healing forks.
  const { formerWriter } = database;
  if (serverLimitOf(database, limits)?.isReached && (await endsWithOwnCommit(database, formerWriter)))
    return formerWriter;
  return newWriterUuid(database.random, database.serverUuid);
};

const writerProvenBy = (markerText: string, { serverUuid, state }: Database): ServerUuid | undefined => {
  const writer = parseUuid(markerText.split(" ")[0] ?? "") as ServerUuid | undefined;
  return writer && isWriterOf(serverUuid, writer) && markerText === markerTextOf(writer, state.ruv)
    ? writer
    : undefined;
};
